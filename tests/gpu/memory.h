// The memory of the stand-in's cards. It is host memory that LibTorch takes for a card's.
#pragma once
#include <c10/core/Allocator.h>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <map>
#include <mutex>
#include <string>

namespace stand_in {

inline thread_local c10::DeviceIndex current_card = 0;

// Remembers its blocks, so that it can count them and tell its own from others.
class Memory : public c10::Allocator {
 public:
  bool owns(const void* block) {
    std::lock_guard guard(lock_);
    return sizes_.count(block) > 0;
  }

  void copy_data(void* target, const void* source, size_t bytes) const override { std::memcpy(target, source, bytes); }

 protected:
  void* take(size_t bytes, size_t limit) {
    std::lock_guard guard(lock_);
    TORCH_CHECK(bytes <= limit - used_, "CUDA out of memory (stand-in)");
    void* block = std::aligned_alloc(kAlignment, (bytes / kAlignment + 1) * kAlignment);
    std::memset(block, 0xFF, bytes);  // Whatever is read before it is written is NaN.
    sizes_[block] = bytes;
    used_ += bytes;
    return block;
  }

  void give_back(void* block) {
    std::lock_guard guard(lock_);
    used_ -= sizes_.extract(block).mapped();
    std::free(block);
  }

 private:
  static constexpr size_t kAlignment = 512;
  std::mutex lock_;
  std::map<const void*, size_t> sizes_;
  size_t used_ = 0;
};

// Neither is ever destroyed, because tensors outlive static objects.
struct CardMemory : Memory {
  static CardMemory& get() {
    static auto* memory = new CardMemory;
    return *memory;
  }

  c10::DataPtr allocate(size_t bytes) override {
    static const char* limit = std::getenv("STAND_IN_LIMIT");
    void* block = take(bytes, limit ? std::atoll(limit) : SIZE_MAX);
    count(block, bytes);
    return {block, block, [](void* freed) { get().forget(freed); }, c10::Device(c10::kCUDA, current_card)};
  }

 private:
  void count(const void* block, size_t bytes) {
    static const char* report = std::getenv("STAND_IN_PEAK");
    std::lock_guard guard(counting_);
    blocks_[block] = {current_card, bytes};
    auto& card = cards_[current_card];
    card.used += bytes;
    if (card.used <= card.peak) return;
    card.peak = card.used;
    if (report) std::ofstream(std::string(report) + std::to_string(current_card)) << card.peak << '\n';
  }

  void forget(void* block) {
    {
      std::lock_guard guard(counting_);
      auto [card, bytes] = blocks_.extract(block).mapped();
      cards_[card].used -= bytes;
    }
    give_back(block);
  }

  struct Card {
    size_t used = 0, peak = 0;
  };

  std::mutex counting_;
  std::map<const void*, std::pair<c10::DeviceIndex, size_t>> blocks_;
  std::map<c10::DeviceIndex, Card> cards_;
};

struct PinnedMemory : Memory {
  static PinnedMemory& get() {
    static auto* memory = new PinnedMemory;
    return *memory;
  }

  c10::DataPtr allocate(size_t bytes) override {
    void* block = take(bytes, SIZE_MAX);
    return {block, block, [](void* freed) { get().give_back(freed); }, c10::Device(c10::kCPU)};
  }
};

}  // namespace stand_in
