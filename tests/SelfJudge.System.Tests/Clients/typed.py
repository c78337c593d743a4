"""Asks the server at the given address with OpenAI's Python client, which checks every answer against its own types."""
import datetime
import json
import sys
import uuid
from typing import Annotated, Literal

import openai
from pydantic import BaseModel, Field, create_model


class Cat(BaseModel):
    kind: Literal["cat"]


class Dog(BaseModel):
    kind: Literal["dog"]


client = openai.OpenAI(base_url=sys.argv[1], api_key="none", _strict_response_validation=True)
chat = {"model": "llama", "messages": [{"role": "user", "content": "go"}], "seed": 1}
for kind in (datetime.date, datetime.datetime, datetime.timedelta, uuid.UUID, tuple[bool, bool], Annotated[float, Field(gt=0, le=1)] | None,
             Annotated[str, Field(pattern="^[a-z]{3}$")], Annotated[Cat | Dog, Field(discriminator="kind")]):
    assert client.chat.completions.parse(**chat, response_format=create_model("T", x=(kind, ...))).choices[0].message.parsed

tool = {"name": "f", "parameters": {"type": "object", "properties": {}}}
called = list(client.chat.completions.create(**chat, tools=[{"type": "function", "function": tool}], tool_choice="required", stream=True))
assert called[-1].choices[0].finish_reason == "tool_calls"
for choice, item in (("required", "function_call"), ("none", "message")):
    asked = {"model": "llama", "input": "go", "tools": [{"type": "function", **tool}], "tool_choice": choice, "temperature": 0,
             "store": False, "include": ["reasoning.encrypted_content"], "reasoning": {"effort": "low"}, "text": {"verbosity": "low"}}
    assert client.responses.create(**asked).output[0].type == item
    assert list(client.responses.create(**asked, stream=True))[-1].response.usage.output_tokens_details.reasoning_tokens == 0

line = json.dumps({"custom_id": "a", "method": "POST", "url": "/v1/chat/completions", "body": chat})
files = [client.files.create(file=("in.jsonl", line.encode(encoding)), purpose="batch") for encoding in ("utf-8", "utf-16")]
assert [file.id for file in client.files.list(order="asc", limit=1)] == [file.id for file in files]
assert not client.files.list(purpose="batch_output").data
assert "loses" in client.batches.create(input_file_id=files[1].id, endpoint="/v1/chat/completions", completion_window="24h").warning
