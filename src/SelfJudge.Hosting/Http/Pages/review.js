// Saves a reviewer's decisions. A row counts as saved only when the server has said so.
import { request } from "/pages.js";

const rows = [...document.querySelectorAll(".reviewed")];
const editorOf = row => row.querySelector("textarea");
const buttonOf = (row, name) => row.querySelector(`[name=${name}]`);
const textOf = row => row.dataset.saved || row.dataset.answer;
const isUnsaved = row => row.ariaBusy === "true" || (!editorOf(row).hidden && editorOf(row).value !== textOf(row));

function tell(row, textContent, className) {
  Object.assign(row.querySelector("output"), { textContent, className: textContent && className });
}

function show(row, isEditing = false) {
  const { saved, answer } = row.dataset;
  const isCorrected = textOf(row) !== answer;
  Object.assign(row.querySelector(".corrected"), { textContent: saved, hidden: !isCorrected || isEditing });
  row.querySelector(".original").hidden = row.querySelector(".check").hidden = isCorrected;
  editorOf(row).hidden = buttonOf(row, "save").hidden = buttonOf(row, "cancel").hidden = !isEditing;
  buttonOf(row, "edit").hidden = isEditing;
  buttonOf(row, "accept").hidden = isEditing || Boolean(saved);
  buttonOf(row, "undo").hidden = isEditing || !saved;
  tell(row, saved && !isEditing ? `${isCorrected ? "Corrected" : "Accepted"} and saved` : "", "state good");
}

function edit(row, text = textOf(row)) {
  show(row, true);
  editorOf(row).value = text;
  editorOf(row).focus();
}

function move(row, step) {
  const next = rows[rows.indexOf(row) + step] ?? row;
  next.focus({ preventScroll: true });
  next.scrollIntoView({ block: "nearest" });
}

// A text of null takes the decision back.
async function save(row, text) {
  if (row.ariaBusy === "true") return;
  const hasFocus = () => row.contains(document.activeElement);
  row.ariaBusy = editorOf(row).readOnly = true;
  tell(row, "Saving", "state busy");
  try {
    const reply = await request(`${row.dataset.address}&version=${row.dataset.version}&undo=${text === null}`, text);
    if (!reply.ok && reply.status !== 409) throw new Error((await reply.text()) || "your token does not allow that");
    const standing = await reply.json();
    Object.assign(row.dataset, { version: standing.version, saved: standing.text ?? "" });
    if (!reply.ok) {
      edit(row, text ?? row.dataset.answer);
      throw new Error(`${standing.by} has meanwhile chosen “${textOf(row)}”. Save again to replace that, or cancel.`);
    }
    if (hasFocus()) move(row, text === null ? 0 : 1);
    show(row);
  } catch (error) {
    tell(row, `Not saved: ${error.message}`, "alarm said");
  } finally {
    row.ariaBusy = editorOf(row).readOnly = false;
  }
}

const actions = {
  accept: row => save(row, row.dataset.answer),
  edit: row => edit(row),
  save: row => save(row, editorOf(row).value),
  cancel: row => (move(row, 0), show(row)),
  undo: row => save(row, null),
  pick: (row, button) => save(row, button.value),
};

function press(row, key) {
  const others = row.querySelector("details");
  const button = { a: "accept", e: "edit", u: "undo" }[key];
  if (key === "j" || key === "k") move(row, key === "j" ? 1 : -1);
  else if (key === "o") others?.toggleAttribute("open");
  else if (button) row.querySelector(`[name=${button}]:not([hidden])`)?.click();
  else if (others?.open && /^[1-9]$/.test(key)) others.querySelectorAll("button")[key - 1]?.click();
  else return false;
  return true;
}

function type(row, { key, shiftKey, isComposing }) {
  const action = !shiftKey && !isComposing && { Enter: actions.save, Escape: actions.cancel }[key];
  if (action) action(row);
  return Boolean(action);
}

for (const row of rows) {
  show(row);
  for (const button of row.querySelectorAll("button")) button.onclick = () => actions[button.name](row, button);
}
document.addEventListener("keydown", event => {
  if (event.altKey || event.ctrlKey || event.metaKey || event.target.matches("input")) return;
  const row = event.target.closest(".reviewed");
  const key = event.key.toLowerCase();
  if (!row) return key === "j" && rows[0]?.focus();
  // A key that is held down must not accept rows unread.
  if (event.repeat && key === "a" && event.target !== editorOf(row)) return;
  if (event.target === editorOf(row) ? type(row, event) : press(row, key)) event.preventDefault();
});

// Neither Download nor Teach would have a text that is still being edited.
document.querySelector("form").addEventListener("click", event => {
  const unsaved = rows.find(isUnsaved);
  if (!unsaved || !event.target.matches("a, button")) return;
  event.preventDefault();
  tell(unsaved, "Save or cancel this text first.", "alarm");
  move(unsaved, 0);
});
addEventListener("beforeunload", event => rows.some(isUnsaved) && event.preventDefault());
rows.find(row => !row.dataset.saved)?.focus({ preventScroll: true });
