// Has three clients demand a call of a tool from the server at the given address, and send its result back.
import assert from "node:assert/strict";
import { createOpenAI } from "@ai-sdk/openai";
import { ChatOpenAI } from "@langchain/openai";
import { generateText, stepCountIs, streamText, tool } from "ai";
import OpenAI from "openai";
import { zodResponseFormat, zodTextFormat } from "openai/helpers/zod";
import { z } from "zod";

const [baseURL, apiKey, prompt] = [process.argv[2], "none", "go"];
const schema = z.object({ n: z.enum(["a", "b"]) });
const provider = createOpenAI({ baseURL, apiKey });

for (const model of [provider("llama"), provider.chat("llama")]) {
  const results = [];
  const asked = {
    model, prompt, temperature: 0, stopWhen: stepCountIs(2),
    tools: { f: tool({ inputSchema: schema, execute: (input) => results.push(schema.parse(input)) }) },
    prepareStep: ({ stepNumber }) => stepNumber === 0 ? { toolChoice: "required" } : { toolChoice: "none" },
  };
  assert.equal((await generateText(asked)).steps.length, 2);
  assert.equal((await streamText({ ...asked, onError: ({ error }) => assert.fail(error) }).steps).length, 2);
  assert.deepEqual(results, [results[0], results[0]]);
}

const tools = [{ type: "function", function: { name: "f", parameters: z.toJSONSchema(schema) } }];
const request = { model: "llama", messages: [{ role: "user", content: prompt }], tools, tool_choice: "required" };
const streamed = await new OpenAI({ baseURL, apiKey }).chat.completions.stream(request).finalMessage();
schema.parse(JSON.parse(streamed.tool_calls[0].function.arguments));

const chain = new ChatOpenAI({ model: "llama", apiKey, configuration: { baseURL } });
schema.parse(await chain.withStructuredOutput(schema, { name: "f", method: "functionCalling" }).invoke(prompt));

// The strict helpers validate the answer with zod itself.
const client = new OpenAI({ baseURL, apiKey });
const kinds = z.discriminatedUnion("k", [z.object({ k: z.literal("a") }), z.object({ k: z.literal("b") })]);
for (const x of [z.iso.date(), z.iso.time({ precision: 0 }), z.uuid(), z.email().max(20), z.number().gt(0).lt(1).nullable(), kinds]) {
  const [asked, type] = [{ model: "llama", seed: 1 }, z.object({ x })];
  const chat = await client.chat.completions.parse({ ...asked, messages: request.messages, response_format: zodResponseFormat(type, "t") });
  const response = await client.responses.parse({ ...asked, input: prompt, text: { format: zodTextFormat(type, "t") } });
  assert.deepEqual(type.parse(response.output_parsed), chat.choices[0].message.parsed);
}
