// Asks the server at the given address with OpenAI's client for JavaScript.
import assert from "node:assert/strict";
import OpenAI from "openai";

const client = new OpenAI({ baseURL: process.argv[2], apiKey: "sesame", maxRetries: 0 });
const asked = { model: "llama", messages: [{ role: "user", content: "where does the dog live ?" }], n: 2, seed: 1, max_tokens: 12 };
const texts = completion => completion.choices.map(choice => choice.message.content);

assert.deepEqual((await client.models.list()).data.map(model => model.id), ["llama"]);
const whole = await client.chat.completions.create(asked);
const streamed = await client.chat.completions.stream({ ...asked, logprobs: true, stream_options: { include_usage: true } }).finalChatCompletion();
assert.deepEqual([texts(streamed), streamed.usage], [texts(whole), whole.usage]);
assert.equal(streamed.choices[1].logprobs.content.length, 12);

const best = await client.chat.completions.create({ ...asked, self_judge: { samples: 4, bracket: true } });
assert.deepEqual(texts(best), best.choices.map(({ self_judge }) => self_judge.responses[self_judge.winner]));
assert.match((await client.completions.create({ model: "llama", prompt: "the dog", echo: true })).choices[0].text, /^the dog./s);

await assert.rejects(client.chat.completions.create({ ...asked, model: "other" }), { status: 404, code: "model_not_found" });
await assert.rejects(client.withOptions({ apiKey: "wrong" }).models.list(), OpenAI.AuthenticationError);
