// Keeps a page up to date by server-sent events, and sends what its buttons ask for.
import { draw } from "/charts.js";

const live = document.getElementById("live");
const notice = document.getElementById("notice");
const root = document.documentElement;
let events, token, lastPost;

// Changes only what differs, so that focus, scrolling, open details and typed text stay.
function update(old, fresh) {
  if (old.isEqualNode(fresh) || old.dataset?.kept) return;
  if (old.nodeName !== fresh.nodeName || old.nodeType !== Node.ELEMENT_NODE || old.id !== fresh.id) return old.replaceWith(fresh);
  if (old.nodeName === "DETAILS") fresh.open = old.open;
  for (const name of old.getAttributeNames()) if (!fresh.hasAttribute(name)) old.removeAttribute(name);
  for (const { name, value } of fresh.attributes) if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  const had = [...old.childNodes], has = [...fresh.childNodes];
  has.forEach((child, i) => (had[i] ? update(had[i], child) : old.append(child)));
  had.slice(has.length).forEach(child => child.remove());
}

function tell(problem) {
  notice.textContent = problem;
  document.body.classList.toggle("lost", problem !== "");
}

// A hidden tab lets go of its connection: a browser has only six for a server.
function follow() {
  events?.close();
  if (!live?.checked || document.hidden) return;
  const own = (events = new EventSource(location.href));
  own.onerror = () => {
    tell(document.querySelector("[data-lost]")?.dataset.lost
      ?? "The connection is lost, so this is an earlier state. If the program has ended, 'selfjudge ui' shows its runs.");
    // A browser tries again by itself, unless the server answered with an error.
    if (own.readyState === EventSource.CLOSED) setTimeout(() => own === events && follow(), 3000);
  };
  own.onmessage = ({ data }) => {
    tell("");
    update(document.getElementById("content"), new DOMParser().parseFromString(data, "text/html").getElementById("content"));
    draw();
  };
}

export async function request(post, body, signal) {
  // The password that a browser remembers is good for looking only. Without tokens, a cookie may hold the user's key.
  const send = (headers, credentials = "omit") => fetch(post, { method: "POST", credentials, headers, body, signal });
  let answer = await send({ "X-Requested-With": "pages" });
  if (answer.status === 403) answer = await send({ "X-Requested-With": "pages" }, "same-origin");
  if (answer.status === 401) answer = await send({ Authorization: `Bearer ${(token ??= prompt("Your token"))}` });
  if (answer.status === 401 || answer.status === 403) token = null;
  return answer;
}

// A form's named fields go into the address, and its file or its text is the body.
async function submit(form, button) {
  const file = form.querySelector("[type=file]")?.files[0];
  const query = new URLSearchParams([...new FormData(form)].filter(([, value]) => value !== ""));
  if (file) query.set("name", file.name);
  form.dataset.kept = button.disabled = true;
  try {
    const answer = await request(`${form.dataset.send}?${query}`, file ?? form.querySelector("textarea")?.value);
    if (!answer.ok) throw new Error((await answer.text()) || "Your token does not allow that.");
    location.assign(answer.headers.get("Location") ?? location.pathname);
  } catch (error) {
    form.querySelector("output").textContent = error.message;
    button.disabled = false;
  }
}

async function act({ post, ask, then }) {
  if (!post || (ask && !confirm(ask))) return;
  const isRepeated = post === lastPost;
  lastPost = post;
  const answer = await request(post);
  if (post.includes("/label?")) {
    // The same key pressed twice needs no remark, but a pick that lost against another does.
    const isLate = answer.status === 409;
    const remark = isLate && !isRepeated ? `That was not taken: ${await answer.text()}` : "";
    document.getElementById("remark")?.replaceChildren(remark);
    if (isLate) return;
  }
  if (!answer.ok) throw new Error((await answer.text()) || "Your token does not allow that.");
  if (then || !live) return location.assign(then ?? location.pathname);
  live.checked = true;
  follow();
}

function switchTheme() {
  const isDark = root.style.colorScheme ? root.style.colorScheme === "dark" : matchMedia("(prefers-color-scheme: dark)").matches;
  localStorage.theme = root.style.colorScheme = isDark ? "light" : "dark";
}

// The key in the address has become a cookie, and should not be seen or bookmarked.
const address = new URL(location);
address.searchParams.delete("key");
history.replaceState(null, "", address);
root.style.colorScheme = localStorage.theme ?? "";
document.getElementById("theme").addEventListener("click", switchTheme);
document.addEventListener("click", ({ target }) => act(target.closest("[data-post]")?.dataset ?? {}).catch(error => alert(error.message)));
document.addEventListener("keydown", event => {
  if (event.repeat || event.altKey || event.ctrlKey || event.metaKey) return;
  if (event.target.matches("textarea, input:not([type=checkbox])")) return;
  document.querySelector(`[aria-keyshortcuts="${CSS.escape(event.key)}" i]`)?.click();
});
document.addEventListener("submit", event => {
  if (!event.target.dataset.send) return;
  event.preventDefault();
  submit(event.target, event.submitter);
});
document.addEventListener("visibilitychange", follow);
live?.addEventListener("change", follow);
draw();
follow();
