#!/usr/bin/env python3
"""Writes the gateway's OpenAPI description from the model that proto/descriptor.py made.

usage: openapi.py VERSION MODEL.json OPENAPI.json EMBEDDED.c

Calls, messages and their words come from the .proto files; what the gateway adds stands here.
"""
import json
import sys
from typing import Any

Json = dict[str, Any]

INTRODUCTION = """\
Every call of a Concordat node, as JSON over HTTP: `POST /package.Service/Method` with the request
as its body. The same paths take the Connect protocol with binary messages.

Messages follow the JSON mapping of proto3. Answers name fields in lowerCamelCase, write 64-bit
numbers as strings and bytes as base64, and leave out fields that are 0, false or empty; an enum
value that is newer than the gateway comes as its number. Requests may also spell names as the
descriptions do (`page_size`), give 64-bit numbers and enum values as numbers, and use URL-safe
base64. An unknown or doubled field, or a number that is not exact, is refused with the field's
path.

What is signed is never JSON: `Envelope`, `Body` and `Args` travel as encoded protobuf in fields of
bytes. The text of the tag `Ledger` has the steps.
"""
SECURITY = {
    "session": {"type": "apiKey", "in": "header", "name": "concordat-session", "description":
                "From Persons.Open, which takes a challenge signed with a party's key. The call "
                "sees what concerns that party."},
    "token": {"type": "http", "scheme": "bearer", "description":
              "A token of the gateway's settings: the rights of the client certificate that they "
              "tie to it. With a session too, the call is the session's alone."},
    "cookie": {"type": "apiKey", "in": "cookie", "name": "concordat-session", "description":
               "The session of an EventSource, which cannot set headers."},
}
WITHOUT_RIGHTS = ("/concordat.v1.Persons/Challenge", "/concordat.v1.Persons/Open")
WATCH = "/concordat.v1.Ledger/Watch"
CODES = ["canceled", "unknown", "invalid_argument", "deadline_exceeded", "not_found",
         "already_exists", "permission_denied", "resource_exhausted", "failed_precondition",
         "aborted", "out_of_range", "unimplemented", "internal", "unavailable", "data_loss",
         "unauthenticated"]
ERRORS = {
    "400": ("Invalid", "It cannot be read, or cannot be done. Of bad JSON the message names the "
                       "field, the cause and the remedy."),
    "401": ("Unauthenticated", "No session or token, or one that does not count. After "
                               "SESSION_ENDED open another session."),
    "403": ("Denied", "Not for this caller."),
    "404": ("NotFound", "There is no such thing."),
    "409": ("Conflict", "The id was used for another request; or UNKNOWN_OUTCOME: send the same "
                        "request again."),
    "413": ("TooLarge", "The request is too large."),
    "429": ("Busy", "Too much at once: try again later."),
    "503": ("Unavailable", "Ask again, or ask another node's gateway."),
    "504": ("Late", "The time ran out. A submitted request may have entered: send the same bytes "
            "again. Under a new request id it could be recorded twice."),
    "default": ("Failed", "Any other error."),
}
EVENTS = """\
Server-sent events. Each message is an event without a name, whose `data` is a `{name}`. A line of
comment keeps a quiet connection open. The last event is named `end`; its `data` is a `StreamEnd`.
A refusal with status 429 or 5xx before the first message comes as `end`, too, so that an
EventSource tries again.
"""
NUMBERS: dict[str, Json] = {
    "int32": {"type": "integer", "format": "int32"},
    "uint32": {"type": "integer", "format": "int64", "minimum": 0, "maximum": 2**32 - 1},
    "int64": {"type": "string", "format": "int64", "pattern": "^-?[0-9]+$"},
    "uint64": {"type": "string", "format": "uint64", "pattern": "^[0-9]+$"},
}
SCALARS: dict[str, Json] = {
    "bool": {"type": "boolean"}, "string": {"type": "string"},
    "bytes": {"type": "string", "format": "byte"}, **NUMBERS,
    **{f"{kind}{bits}": NUMBERS[f"{like}{bits}"] for bits in (32, 64)
       for kind, like in (("sint", "int"), ("sfixed", "int"), ("fixed", "uint"))},
}


def ref(kind: str, name: str) -> Json:
    return {"$ref": f"#/components/{kind}/{name}"}


def said(thing: Json, words: str) -> Json:
    """OpenAPI 3.0 ignores what stands beside a reference."""
    if not words:
        return thing
    return {**({"allOf": [thing]} if "$ref" in thing else thing), "description": words}


def text(words: str) -> Json:
    return said({"type": "string"}, words)


def as_json(schema: Json) -> Json:
    return {"application/json": {"schema": schema}}


def field_schema(field: Json, fields: list[Json]) -> Json:
    one = SCALARS.get(field["type"]) or ref("schemas", field["type_name"])
    rivals = [f"`{f['json_name']}`" for f in fields
              if f["oneof"] == field["oneof"] != 0 and f is not field]
    words = [field["comment"], f"Not beside {', '.join(rivals)}." if rivals else "",
             "0 or empty is not the same as absent." if field["oneof"] and not rivals else ""]
    return said({"type": "array", "items": one} if field["repeated"] else one,
                "\n".join(filter(None, words)))


def message_schema(message: Json) -> Json:
    fields = message["fields"]
    return said({"type": "object",
                 "properties": {f["json_name"]: field_schema(f, fields) for f in fields}},
                message["comment"])


def enum_schema(enum: Json) -> Json:
    told = "\n".join(f"- `{v['name']}`: {v['comment']}" for v in enum["values"] if v["comment"])
    return said({"type": "string", "enum": [v["name"] for v in enum["values"]]},
                f"{enum['comment']}\n\n{told}".strip())


def own_schemas() -> Json:
    error = {"type": "object", "required": ["code"], "properties": {
        "code": {"type": "string", "enum": CODES, "description": "The status of gRPC."},
        "message": text("For people."),
        "reason": text("For programs; the text of the tag `Ledger` lists them. With a reason other "
                       "than UNKNOWN_OUTCOME nothing entered the ledger. Without one, a submitted "
                       "request may have entered."),
        "retry": {"type": "string", "enum": ["yes", "later", "never"],
                  "description": "Whether the same request may succeed."}}}
    end = {"type": "object", "description": "How a stream ended; without `error`: well.",
           "properties": {"error": ref("schemas", "Error"), "metadata": {
               "type": "object", "description": "What other answers say in headers.",
               "additionalProperties": {"type": "array", "items": {"type": "string"}}}}}
    return {"Error": error, "StreamEnd": end}


def components(files: list[Json]) -> Json:
    schemas = {m["name"]: message_schema(m) for file in files for m in file["messages"]}
    schemas |= {e["name"]: enum_schema(e) for file in files for e in file["enums"]}
    headers = {
        "concordat-reason": "As `reason` of the body.",
        "concordat-retry": "As `retry` of the body.",
        "retry-after": "Seconds to wait before asking again.",
        "concordat-nodes": "Height of the last change of the nodes, if there was one.",
        "concordat-authorities": "Height of the last change of the institutions, if there was one.",
    }
    return {
        "schemas": schemas | own_schemas(),
        "headers": {name: said({"schema": text("")}, words) for name, words in headers.items()},
        "parameters": {"timeout": {
            "name": "connect-timeout-ms", "in": "header",
            "schema": {"type": "integer", "format": "int64", "minimum": 1},
            "description": "How long the caller waits; for one answer at most ten minutes. Absent: "
                           "two minutes, and for a stream for ever."}},
        "responses": {name: {"description": words, "content": as_json(ref("schemas", "Error")),
                             "headers": {header: ref("headers", header) for header in
                                         ("concordat-reason", "concordat-retry", "retry-after")}}
                      for name, words in ERRORS.values()},
        "securitySchemes": SECURITY,
    }


def operation(service: str, method: Json) -> Json:
    """All but how the request comes."""
    reply = ref("schemas", method["output"])
    good = {"description": "The answer.", "content": as_json(reply), "headers": {
        name: ref("headers", name) for name in ("concordat-nodes", "concordat-authorities")}}
    if method["server_streams"]:
        good = {"description": EVENTS.format(name=method["output"]), "content": {
            "text/event-stream": {"schema": text(""), "x-data": reply,
                                  "x-end": ref("schemas", "StreamEnd")}}}
    errors = {status: ref("responses", name) for status, (name, _) in ERRORS.items()}
    return said({"operationId": service + method["name"], "tags": [service],
                 "summary": f"{service}.{method['name']}",
                 "parameters": [ref("parameters", "timeout")],
                 "responses": {"200": good, **errors}}, method["comment"])


def path_item(path: str, service: str, method: Json) -> Json:
    request = as_json(ref("schemas", method["input"]))
    item: Json = {"post": {**operation(service, method), "requestBody": {"content": request}}}
    if path in WITHOUT_RIGHTS:
        item["post"]["security"] = []
    if path == WATCH:
        item["get"] = {**operation(service, method), "operationId": "LedgerWatchEvents",
                       "security": [{name: []} for name in SECURITY]}
        for way in item.values():
            way["parameters"].append({
                "name": "last-event-id", "in": "header", "schema": text(""), "description":
                "The `id` of the last event that was handled. It replaces `fromPosition` and "
                "`digest`: nothing is lost and nothing comes twice."})
        item["get"]["parameters"].append({"name": "message", "in": "query", "content": request,
                                          "description": "The request. Absent: `{}`."})
    return item


def own_paths() -> Json:
    def page(name: str, summary: str, responses: Json) -> Json:
        return {"get": {"operationId": name, "tags": ["Gateway"], "summary": summary,
                        "security": [], "responses": responses}}

    anything = as_json({"type": "object"})
    return {
        "/openapi.json": page("GatewayDescription", "This description",
                              {"200": {"description": "OpenAPI 3.0.", "content": anything}}),
        "/health": page("GatewayHealth", "For balancers and monitors",
                        {"200": {"description": "The node answers.", "content": anything},
                         "503": {"description": "It does not."}}),
    }


def describe(version: str, files: list[Json]) -> Json:
    files = [file for file in files if not file["name"].startswith("grpc/reflection/")]
    paths, tags = {}, []
    for file in files:
        for service in file["services"]:
            name = service["name"].rpartition(".")[2]
            # The head of a file has tables and steps in plain text.
            head = f"```text\n{file['comment']}\n```" if file["comment"] else ""
            tags.append(said({"name": name}, f"{service['comment']}\n\n{head}".strip()))
            for method in service["methods"]:
                path = f"/{service['name']}/{method['name']}"
                paths[path] = path_item(path, name, method)
    return {
        "openapi": "3.0.3",
        "info": {"title": "Concordat", "version": version, "description": INTRODUCTION,
                 "license": {"name": "Apache-2.0"}},
        "servers": [{"url": ".", "description": "The gateway that served this description."}],
        "security": [{"session": []}, {"token": []}],
        "tags": [*tags, {"name": "Gateway", "description": "What the gateway answers itself."}],
        "paths": paths | own_paths(),
        "components": components(files),
    }


def main(version: str, model: str, description: str, embedded: str) -> None:
    with open(model, encoding="utf-8") as read:
        data = json.dumps(describe(version, json.load(read)), indent=1).encode() + b"\n"
    with open(description, "wb") as out:
        out.write(data)
    rows = (",".join(map(str, data[at:at + 24])) for at in range(0, len(data), 24))
    with open(embedded, "w", encoding="utf-8") as source:
        source.write('/* Made by gateway/openapi.py. */\n#include "gateway/openapi.h"\n'
                     "static const uint8_t TEXT[] = {\n" + ",\n".join(rows) + "};\n"
                     "const struct bytes openapi_json = {TEXT, sizeof TEXT};\n")


if __name__ == "__main__":
    if len(sys.argv) != 5:
        sys.exit(__doc__)
    main(*sys.argv[1:])
