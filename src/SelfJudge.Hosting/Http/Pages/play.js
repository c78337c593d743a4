// Asks a served model, and shows its samples and their tournament as they come.
const [ask, prompt, model, samples, locked, key, state, answer, bracket, drawn, notice] =
  "ask prompt model samples locked key state answer bracket drawn notice".split(" ").map(id => document.getElementById(id));
const cells = document.getElementById("cells");
let asking;

async function call(path, options = {}) {
  const headers = { "Content-Type": "application/json", ...(key.value && { Authorization: `Bearer ${key.value}` }) };
  const response = await fetch(path, { ...options, headers });
  if (response.status === 401) locked.hidden = false;
  if (!response.ok) throw new Error(response.status === 401 ? "Enter the server's key." : (await response.json()).error.message);
  return response;
}

async function listModels() {
  const { data } = await (await call("/v1/models")).json();
  model.replaceChildren(...data.map(({ id }) => new Option(id)));
  await showColumns();
}

// A model that fills a sheet gets a field for each of its columns.
async function showColumns() {
  const row = await (await call(`/play/row?model=${encodeURIComponent(model.value)}`)).json();
  cells.replaceChildren(...row.map(({ column, value }) => {
    const label = document.createElement("label");
    label.append(column, Object.assign(document.createElement("input"), { value }));
    return label;
  }));
  prompt.hidden = prompt.disabled = prompt.labels[0].hidden = row.length > 0;
}

function message() {
  const row = [...cells.children].map(label => [label.textContent, label.control.value]);
  return row.length > 0 ? JSON.stringify(Object.fromEntries(row)) : prompt.value;
}

async function* events(response) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  for (let rest = "", read; !(read = await reader.read()).done; ) {
    const parts = (rest + read.value).split("\n\n");
    rest = parts.pop();
    yield* parts.map(part => JSON.parse(part.slice("data: ".length)));
  }
}

function addCard(number) {
  const part = (className, textContent) => Object.assign(document.createElement("div"), { className, textContent });
  const card = drawn.appendChild(part("card", ""));
  card.append(part("soft", `Sample ${number}`), part("said", ""));
  return card.lastChild;
}

// A new question takes the place of one that is still being answered.
async function play() {
  asking?.abort();
  asking = new AbortController();
  const body = JSON.stringify({ model: model.value, prompt: message(), n: samples.valueAsNumber });
  answer.hidden = true;
  bracket.replaceChildren();
  drawn.replaceChildren();
  state.textContent = "Sampling";
  const texts = Array.from({ length: samples.valueAsNumber }, (_, i) => addCard(i));
  for await (const event of events(await call("/play", { method: "POST", body, signal: asking.signal }))) {
    if (event.error) throw new Error(event.error.message);
    if (event.drawing === null) {
      texts[event.sample].append(event.text);
      continue;
    }
    bracket.innerHTML = event.drawing; // the server has escaped every text in it
    state.textContent = event.winner === null ? `Round ${event.round} is being judged` : `The answer is sample ${event.winner}`;
    answer.hidden = event.winner === null;
    answer.textContent = texts[event.winner]?.textContent;
  }
}

function attempt(work) {
  notice.textContent = "";
  work().catch(error => error.name !== "AbortError" && (notice.textContent = error.message));
}

ask.addEventListener("submit", event => (event.preventDefault(), attempt(play)));
model.addEventListener("change", () => attempt(showColumns));
key.addEventListener("change", () => attempt(listModels));
attempt(listModels);
