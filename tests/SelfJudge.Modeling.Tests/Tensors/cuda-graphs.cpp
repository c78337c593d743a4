// Functions with the signatures that LibTorch's CUDA graphs have. They only note how they are called.
#include <cstdint>
#include <string>
#include <utility>

static std::string noted;
static void note(const std::string& call) { noted += call + ";"; }
extern "C" const char* calls() { return noted.c_str(); }
extern "C" void work() { note("work"); }

enum cudaStreamCaptureMode { Global, ThreadLocal, Relaxed };

namespace c10::cuda {
struct CUDAStream { int8_t type, index; int64_t id; };
static CUDAStream current{1, 0, 0};
CUDAStream getCurrentCUDAStream(signed char) { return current; }
CUDAStream getStreamFromPool(bool high, signed char device) { return {1, device, high ? 8 : 7}; }
void setCurrentCUDAStream(CUDAStream stream) { current = stream; note("stream " + std::to_string(stream.id)); }
void device_synchronize() { note("synchronize"); }
}

namespace at::cuda {
using Pool = std::pair<unsigned long long, unsigned long long>;
Pool graph_pool_handle() { return {3, 5}; }

struct CUDAGraph {
    CUDAGraph(bool keep_graph);
    ~CUDAGraph();
    void capture_begin(Pool pool, cudaStreamCaptureMode mode);
    void capture_end();
    void replay();
    std::string name;
};

static int made;
CUDAGraph::CUDAGraph(bool keep_graph) : name((keep_graph ? "kept" : "g") + std::to_string(++made)) {}
CUDAGraph::~CUDAGraph() { note("free " + name); }
void CUDAGraph::capture_begin(Pool pool, cudaStreamCaptureMode mode) {
    note("begin " + name + " in " + std::to_string(pool.first) + "/" + std::to_string(pool.second) + " mode " + std::to_string(mode));
}
void CUDAGraph::capture_end() { note("end " + name); }
void CUDAGraph::replay() { note("replay " + name); }
}
