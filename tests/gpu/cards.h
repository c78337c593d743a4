// Tells LibTorch that there are two cards. They have one stream, on which everything is done at once.
#pragma once
#include <ATen/detail/CUDAHooksInterface.h>
#include <c10/core/impl/DeviceGuardImplInterface.h>
#include <utility>

#include "memory.h"

namespace stand_in {

constexpr int kCards = 2;

struct CardSwitch : c10::impl::DeviceGuardImplInterface {
  c10::DeviceType type() const override { return c10::kCUDA; }
  c10::DeviceIndex deviceCount() const noexcept override { return kCards; }
  c10::Device getDevice() const override { return {c10::kCUDA, current_card}; }
  c10::Device exchangeDevice(c10::Device card) const override { return {c10::kCUDA, std::exchange(current_card, card.index())}; }
  void setDevice(c10::Device card) const override { current_card = card.index(); }
  void uncheckedSetDevice(c10::Device card) const noexcept override { current_card = card.index(); }

  c10::Stream getStream(c10::Device card) const override { return c10::Stream(c10::Stream::DEFAULT, card); }
  c10::Stream getDefaultStream(c10::Device card) const override { return getStream(card); }
  c10::Stream exchangeStream(c10::Stream stream) const override { return stream; }

  void record(void**, const c10::Stream&, const c10::DeviceIndex, const c10::EventFlag) const override {}
  void block(void*, const c10::Stream&) const override {}
  bool queryEvent(void*) const override { return true; }
  void destroyEvent(void*, const c10::DeviceIndex) const noexcept override {}
};

C10_REGISTER_GUARD_IMPL(CUDA, CardSwitch);

}  // namespace stand_in

namespace at {

// LibTorch finds this by its name.
struct CUDAHooks : CUDAHooksInterface {
  explicit CUDAHooks(CUDAHooksArgs) {}
  void init() const override {}
  bool isBuilt() const override { return true; }
  bool hasCUDA() const override { return true; }
  bool isAvailable() const override { return true; }
  bool hasPrimaryContext(DeviceIndex) const override { return true; }
  int getNumGPUs() const override { return stand_in::kCards; }
  DeviceIndex deviceCount() const override { return stand_in::kCards; }
  DeviceIndex current_device() const override { return stand_in::current_card; }
  DeviceIndex getCurrentDevice() const override { return stand_in::current_card; }
  Allocator* getCUDADeviceAllocator() const override { return &stand_in::CardMemory::get(); }
  Allocator* getPinnedMemoryAllocator() const override { return &stand_in::PinnedMemory::get(); }
  bool isPinnedPtr(const void* block) const override { return stand_in::PinnedMemory::get().owns(block); }
};

REGISTER_CUDA_HOOKS(CUDAHooks);

}  // namespace at
