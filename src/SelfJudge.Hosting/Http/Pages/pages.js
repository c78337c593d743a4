// Keeps a page up to date by server-sent events, and sends what its buttons ask for.
const live = document.getElementById("live");
const notice = document.getElementById("notice");
let events;

// Changes only what differs, so that focus, scrolling, open details and typed text stay.
function update(old, fresh) {
  if (old.isEqualNode(fresh)) return;
  if (old.nodeName === "DETAILS") fresh.open = old.open;
  if (!old.cloneNode().isEqualNode(fresh.cloneNode())) return old.replaceWith(fresh);
  const had = [...old.childNodes], has = [...fresh.childNodes];
  has.forEach((child, i) => (had[i] ? update(had[i], child) : old.append(child)));
  had.slice(has.length).forEach(child => child.remove());
}

// A hidden tab lets go of its connection: a browser has only six for a server.
function follow() {
  events?.close();
  if (!live?.checked || document.hidden) return;
  events = new EventSource(location.href);
  events.onopen = () => (notice.textContent = "");
  events.onerror = () => (notice.textContent = "No updates are coming. If the program has ended, 'selfjudge ui' shows its run.");
  events.onmessage = ({ data }) =>
    update(document.getElementById("content"), new DOMParser().parseFromString(data, "text/html").getElementById("content"));
}

async function act({ post, ask, then }) {
  if (!post || (ask && !confirm(ask))) return;
  // The password that a browser remembers is good for looking only.
  const send = headers => fetch(post, { method: "POST", credentials: "omit", headers });
  let answer = await send({ "X-Requested-With": "pages" });
  if (answer.status === 401) answer = await send({ Authorization: `Bearer ${prompt("Your token")}` });
  if (!answer.ok) throw new Error((await answer.text()) || "Your token does not allow that.");
  if (then || !live) return location.assign(then ?? location.pathname);
  live.checked = true;
  follow();
}

document.addEventListener("click", ({ target }) => act(target.dataset).catch(error => alert(error.message)));
document.addEventListener("visibilitychange", follow);
live?.addEventListener("change", follow);
follow();
