// A stand-in for libtorch_cuda.so. Its tensors say cuda:N, the CPU's kernels compute them, and mixing devices throws.
#define TORCH_ASSERT_ONLY_METHOD_OPERATORS
#include <ATen/EmptyTensor.h>
#include <ATen/SDPBackend.h>
#include <ATen/core/Tensor.h>
#include <ATen/core/dispatch/Dispatcher.h>
#include <ATen/native/transformers/attention.h>
#include <ATen/ops/_reshape_alias_native.h>
#include <ATen/ops/as_strided_native.h>
#include <ATen/ops/unfold_native.h>
#include <ATen/ops/view_native.h>
#include <c10/core/CPUAllocator.h>
#include <c10/core/DeviceGuard.h>
#include <torch/library.h>
#include <unistd.h>

#include "cards.h"

namespace stand_in {
namespace {

using at::Tensor;
using std::optional;

const c10::DispatchKeySet kOnCard(c10::DispatchKey::CUDA), kOnHost(c10::DispatchKey::CPU);

// A tensor with the shape of another one, over some storage.
Tensor Shaped(const Tensor& like, c10::Storage storage, c10::DispatchKeySet place) {
  auto tensor = at::detail::make_tensor<c10::TensorImpl>(std::move(storage), place, like.dtype());
  tensor.unsafeGetTensorImpl()->set_sizes_and_strides(like.sizes(), like.strides(), like.storage_offset());
  return tensor;
}

// The same bytes, called the host's.
c10::Storage AsHost(const c10::Storage& storage) {
  return {c10::Storage::use_byte_size_t(), storage.nbytes(), c10::DataPtr(storage.mutable_data(), c10::Device(c10::kCPU)),
          c10::GetCPUAllocator(), /*resizable=*/true};
}

Tensor AsHost(const Tensor& tensor) { return tensor.is_cuda() ? Shaped(tensor, AsHost(tensor.storage()), kOnHost) : tensor; }

c10::Storage Upload(const c10::Storage& source, c10::Device card) {
  c10::DeviceGuard on(card);
  c10::Storage copy(c10::Storage::use_byte_size_t(), source.nbytes(), &CardMemory::get(), /*resizable=*/true);
  std::memcpy(copy.mutable_data(), source.data(), source.nbytes());
  return copy;
}

// One call of an operator: it lends the arguments to the CPU's kernel, and puts the results on the card.
class Call {
 public:
  explicit Call(const c10::FunctionSchema& schema) : schema_(schema) {}

  void Lend(c10::IValue& argument, bool is_written) {
    if (argument.isTensor()) {
      argument = Lent(argument.toTensor(), is_written);
    } else if (argument.isDevice()) {
      card_ = card_.value_or(argument.toDevice());
      argument = c10::Device(c10::kCPU);
    } else if (argument.isList()) {
      auto list = argument.toList().copy();
      for (size_t i = 0; i < list.size(); i++)
        if (list.get(i).isTensor()) list.set(i, Lent(list.get(i).toTensor(), is_written));
      argument = list;
    }
  }

  // A kernel may have resized an argument that it writes to.
  void FollowResizes() {
    for (auto& [own, lent] : loans_) {
      auto* tensor = own.unsafeGetTensorImpl();
      if (lent.storage().data() != own.storage().data()) tensor->set_storage_keep_dtype(Upload(lent.storage(), *card_));
      if (lent.sizes() != own.sizes() || lent.strides() != own.strides())
        tensor->set_sizes_and_strides(lent.sizes(), lent.strides(), lent.storage_offset());
    }
  }

  void TakeBack(c10::IValue& result) {
    if (result.isTensor()) {
      result = OnCard(result.toTensor());
    } else if (result.isTensorList()) {
      c10::List<Tensor> list;
      for (const auto& tensor : result.toTensorVector()) list.push_back(OnCard(tensor));
      result = list;
    }
  }

 private:
  Tensor Lent(const Tensor& tensor, bool is_written) {
    if (!tensor.defined()) return tensor;
    if (!tensor.is_cuda()) {
      // CUDA's kernels take a single number from the host.
      TORCH_CHECK(tensor.dim() == 0 && !is_written, "stand-in: ", schema_.name(), " mixes the host's tensors with a card's");
      return tensor;
    }
    TORCH_CHECK(card_.value_or(tensor.device()) == tensor.device(), "stand-in: ", schema_.name(), " mixes two cards");
    card_ = tensor.device();
    // Kernels look whether their arguments are the same tensor, or share a storage.
    optional<c10::Storage> shared;
    for (auto& [own, lent] : loans_) {
      if (own.is_same(tensor)) return lent;
      if (own.storage().is_alias_of(tensor.storage())) shared = lent.storage();
    }
    return loans_.emplace_back(tensor, Shaped(tensor, shared ? *shared : AsHost(tensor.storage()), kOnHost)).second;
  }

  Tensor OnCard(const Tensor& result) {
    if (!result.defined()) return result;
    for (auto& [own, lent] : loans_)
      if (lent.is_same(result)) return own;
    for (auto& [own, lent] : loans_)
      if (lent.storage().is_alias_of(result.storage())) return Shaped(result, own.storage(), kOnCard);
    return Shaped(result, Upload(result.storage(), *card_), kOnCard);
  }

  const c10::FunctionSchema& schema_;
  optional<c10::Device> card_;
  std::vector<std::pair<Tensor, Tensor>> loans_;
};

void ComputeOnHost(const c10::OperatorHandle& op, torch::jit::Stack* stack) {
  const auto& schema = op.schema();
  Call call(schema);
  auto argument = stack->end() - schema.arguments().size();
  for (const auto& declared : schema.arguments()) call.Lend(*argument++, declared.alias_info() && declared.alias_info()->isWrite());
  op.redispatchBoxed(kOnHost, stack);
  call.FollowResizes();
  for (auto result = stack->end() - schema.returns().size(); result != stack->end(); ++result) call.TakeBack(*result);
}

Tensor Empty(at::IntArrayRef sizes, optional<at::ScalarType> type, optional<at::Layout>, optional<at::Device> card, optional<bool>,
             optional<at::MemoryFormat> format) {
  c10::OptionalDeviceGuard on(card);
  return at::detail::empty_generic(sizes, &CardMemory::get(), kOnCard, c10::dtype_or_default(type), format);
}

Tensor EmptyStrided(at::IntArrayRef sizes, at::IntArrayRef strides, optional<at::ScalarType> type, optional<at::Layout>,
                    optional<at::Device> card, optional<bool>) {
  c10::OptionalDeviceGuard on(card);
  return at::detail::empty_strided_generic(sizes, strides, &CardMemory::get(), kOnCard, c10::dtype_or_default(type));
}

// CUDA reports a failed card when the host next waits for it, as in a copy.
Tensor& Copy(Tensor& target, const Tensor& source, bool) {
  static const char* lost = std::getenv("STAND_IN_LOST");
  TORCH_CHECK(!lost || source.is_cuda() == target.is_cuda() || access(lost, F_OK) != 0, "CUDA error: unspecified launch failure");
  AsHost(target).copy_(AsHost(source));
  return target;
}

// There are no fused kernels, so attention takes LibTorch's plain path, which needs quadratic memory.
// A real card would take it too for grouped heads that flash attention refuses, so those are an error here.
int64_t ChooseAttention(const Tensor& query, const Tensor&, const Tensor&, const optional<Tensor>& mask, double, bool,
                        optional<double>, bool grouped) {
  const bool flash = query.element_size() == 2 && query.size(-1) <= 256 && !(mask && mask->defined());
  TORCH_CHECK(flash || !grouped, "no fused attention takes these grouped heads");
  return static_cast<int64_t>(at::SDPBackend::math);
}

TORCH_LIBRARY_IMPL(_, CUDA, library) { library.fallback(torch::CppFunction::makeFromBoxedFunction<&ComputeOnHost>()); }

TORCH_LIBRARY_IMPL(aten, CUDA, library) {
  library.impl("empty.memory_format", Empty);
  library.impl("empty_strided", EmptyStrided);
  library.impl("copy_", Copy);
  library.impl("view", at::native::view);
  library.impl("unfold", at::native::unfold);
  library.impl("as_strided", at::native::as_strided_tensorimpl);
  library.impl("_reshape_alias", at::native::_reshape_alias);
  c10::SetAllocator(c10::kCUDA, &CardMemory::get());
  at::native::_fused_sdp_choice_stub.set_cuda_dispatch_ptr(ChooseAttention);
}

}  // namespace
}  // namespace stand_in
