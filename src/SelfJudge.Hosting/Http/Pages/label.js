// The label page's note on the style, and the form in which the trained model is tried.
import { request } from "/pages.js";

const asked = new WeakMap();

// Streams an answer into its place, unless that has it already. A later question ends an earlier one.
async function answer(place, address, prompt) {
  const earlier = asked.get(place);
  if (earlier?.address === address && earlier.prompt === prompt) return;
  earlier?.control.abort();
  const control = new AbortController();
  asked.set(place, { address, prompt, control });
  Object.assign(place, { textContent: "", className: "said", ariaBusy: true });
  try {
    const response = await request(address, prompt, control.signal);
    if (!response.ok) throw new Error((await response.text()) || `The server answered with ${response.status}.`);
    const pieces = response.body.pipeThrough(new TextDecoderStream()).getReader();
    for (let piece; !(piece = await pieces.read()).done; place.append(piece.value)) control.signal.throwIfAborted();
    place.textContent ||= "(empty)";
  } catch (error) {
    if (control.signal.aborted) return;
    asked.delete(place);
    Object.assign(place, { textContent: `No answer: ${error.message}`, className: "said alarm" });
  }
  place.ariaBusy = false;
}

async function copy(button) {
  const command = button.previousElementSibling;
  getSelection().selectAllChildren(command);
  // If the browser refuses, the command is at least selected.
  button.textContent = await navigator.clipboard.writeText(command.textContent).then(() => "Copied", () => "Selected");
  setTimeout(() => (button.textContent = "Copy"), 2000);
}

// The form appears while the page is open, so the document listens for it.
document.addEventListener("submit", event => {
  event.preventDefault();
  const { action, elements: { prompt, strength } } = event.target;
  answer(document.getElementById("before"), `${action}?strength=0`, prompt.value);
  answer(document.getElementById("after"), `${action}?strength=${strength?.value ?? 1}`, prompt.value);
});
document.addEventListener("input", ({ target }) => {
  if (target.name !== "strength") return;
  for (const shown of document.querySelectorAll("[data-strength]")) shown.textContent = target.value;
});
document.addEventListener("change", ({ target }) => target.name === "strength" && target.form.requestSubmit());
document.addEventListener("click", ({ target }) => target.matches("[data-copy]") && copy(target));

const keyOf = note => `style of ${note.dataset.run}`;
const style = document.getElementById("style");
if (style) style.value = localStorage[keyOf(style)] ?? "";
document.addEventListener("input", ({ target }) => target.id === "style" && localStorage.setItem(keyOf(target), target.value));
document.addEventListener("keydown", ({ target, key }) => target.id === "style" && key === "Enter" && target.blur());
