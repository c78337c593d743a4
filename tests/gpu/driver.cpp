// A stand-in for the questions that libcuda.so.1 answers about its cards.
#include <cstdio>
#include <cstdlib>

namespace {

constexpr int kSuccess = 0, kInvalidDevice = 101, kCapabilityMajor = 75;

long long Setting(const char* name, long long usual) { return std::getenv(name) ? std::atoll(std::getenv(name)) : usual; }

}  // namespace

extern "C" {

int cuInit(unsigned) { return kSuccess; }

int cuDriverGetVersion(int* version) {
  *version = 12080;
  return kSuccess;
}

int cuDeviceGet(int* card, int ordinal) {
  *card = ordinal;
  return ordinal < 2 ? kSuccess : kInvalidDevice;
}

int cuDeviceGetName(char* name, int length, int card) {
  std::snprintf(name, length, "Stand-in %d", card);
  return kSuccess;
}

int cuDeviceTotalMem_v2(size_t* bytes, int) {
  *bytes = Setting("STAND_IN_BYTES", 8'000'000'000);
  return kSuccess;
}

int cuDeviceGetAttribute(int* value, int attribute, int) {
  *value = attribute == kCapabilityMajor ? Setting("STAND_IN_CAPABILITY", 8) : 0;
  return kSuccess;
}
}
