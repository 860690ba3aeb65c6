#!/usr/bin/python3
"""gateway/json/ against protobuf's own json_format, on random messages of every type, both ways;
and what it says of bad input."""
import argparse
import base64
import collections
import json
import random
import struct
import subprocess
import sys

try:
    from google.protobuf import descriptor_pb2, json_format, message_factory
    from google.protobuf.descriptor import FieldDescriptor as Field
except ImportError as error:
    print(f"SKIP: {error}; deploy/setup installs it")
    sys.exit(77)

Fault = collections.namedtuple("Fault", "code path cause remedy place")
INVALID, LIMIT, DEPTH_MAX, BYTES_MAX = 1, 2, 100, 4 << 20
KINDS, SIMULATE = "test.Kinds", "concordat.v1.SimulateRequest"
RANGES = {Field.CPPTYPE_INT32: (-2**31, 2**31 - 1), Field.CPPTYPE_UINT32: (0, 2**32 - 1),
          Field.CPPTYPE_INT64: (-2**63, 2**63 - 1), Field.CPPTYPE_UINT64: (0, 2**64 - 1)}
LETTERS = 'ab {[,:"\\/\0\1\b\t\n\r\x1f\x7f\x80é\u07ff\u0800\u2028€\ufffd\uffff😀\U0010ffff'

# Text, and the same as json_format would write it.
TAKEN = [
    ("", {}), (" \r\n", {}), ('\ufeff{\r\n\t"text" : "a" }\r\n', {"text": "a"}),
    ('{"text":null,"inner":null,"texts":null,"sign":null}', {}),
    ('{"oneNumber":null,"oneText":"","oneInner":null}', {"oneText": ""}),
    ('{"t\\u0065xt":"\\ud83d\\ude00\\u0000\\/"}', {"text": "😀\0/"}),
    ('{"aUint64":18446744073709551615}', {"aUint64": "18446744073709551615"}),
    ('{"aSint64":-9223372036854775808}', {"aSint64": "-9223372036854775808"}),
    ('{"aFixed64":9007199254740993}', {"aFixed64": "9007199254740993"}),
    ('{"int32s":[1.0,1e2,"1E+2",1200e-2,0.05e2,-0,0e99999999999,"-7"]}',
     {"int32s": [1, 100, 100, 12, 5, 0, 0, -7]}),
    ('{"aUint32":-0.0,"aBool":false,"text":"","octets":"","sign":"SIGN_ZERO","bools":[]}', {}),
    ('{"signs":[-1,"SIGN_MINUS",7]}', {"signs": ["SIGN_MINUS", "SIGN_MINUS", 7]}),
    ('{"blobs":["-_8","+/8=","-_8=","AA","AA==",""]}',
     {"blobs": ["+/8=", "+/8=", "+/8=", "AA==", "AA==", ""]}),
    ('{"renamed":"a"}', {"otherName": "a"}),
]
# Text, path, words of the cause, words of the remedy.
REFUSED = [
    ('{"inners":[{},{},{"text":7}]}', "inners[2].text", "string, found a number", "quotes"),
    ('{"inner":{"a_bool":"true"}}', "inner.a_bool", "found a string", "without quotes"),
    ('{"aBool":1}', "aBool", "found a number", "true or false"),
    ('{"aBool":True}', "aBool", "`True`", "true or false"),
    ('{"inners":[{"txet":1}]}', "inners[0].txet", "has no field `txet`", ", text, "),
    ('{"Text":"a"}', "Text", "has no field", "one of"),
    ('{"text\\u0000":"a"}', "text?", "has no field", "one of"),
    ('{"\\n\\u001b\\u202e' + "é" * 99 + '":1}', "???" + "é" * 29 + "...", "no field", "one of"),
    ('{"text":"a","text":"a"}', "text", "twice", "once"),
    ('{"aInt32":null,"a_int32":1}', "a_int32", "twice", "one spelling"),
    ('{"oneNumber":0,"one_text":""}', "one_text", "oneNumber and oneText exclude", "leave one"),
    ('{"aInt32":1.5}', "aInt32", "1.5 has a fraction", "whole"),
    ('{"aInt64":1.00000000000000000001}', "aInt64", "fraction", "whole"),
    ('{"aInt64":1e-99999999999999999999}', "aInt64", "fraction", "whole"),
    ('{"aFixed64":1.7660000001234568e18}', "aFixed64", "digits get lost", "all its digits"),
    ('{"aInt64":9007199254740993.0}', "aInt64", "digits get lost", "all its digits"),
    ('{"aInt64":1e99999999999999999999}', "aInt64", "out of range", "to 9223372036854775807"),
    ('{"aUint64":"18446744073709551616"}', "aUint64", "out of range", "from 0 to"),
    ('{"aSint64":9223372036854775808}', "aSint64", "out of range", "from -9223372036854775808"),
    ('{"aInt64":"-9223372036854775809"}', "aInt64", "out of range", "from -9"),
    ('{"aUint32":-1}', "aUint32", "-1 is out of range", "from 0 to 4294967295"),
    ('{"aFixed32":4294967296}', "aFixed32", "out of range", "to 4294967295"),
    ('{"int32s":[0,2147483648]}', "int32s[1]", "out of range", "to 2147483647"),
    ('{"aSfixed32":-2147483649}', "aSfixed32", "out of range", "from -2147483648"),
    *((f'{{"aInt64":{bad}}}', "aInt64", "is no number", "decimal digits") for bad in (
        '""', '" 1"', '"+1"', '"1,000"', '"1\\u0000"', '"NaN"', "010", "0x10", "1.", "1e", "-")),
    ('{"aInt64":true}', "aInt64", "found true", "decimal digits"),
    ('{"sign":"plus"}', "sign", "no value `plus`", "SIGN_ZERO, SIGN_PLUS, SIGN_MINUS"),
    ('{"sign":false}', "sign", "found false", "SIGN_PLUS"),
    ('{"sign":2147483648}', "sign", "out of range", "to 2147483647"),
    *((f'{{"octets":"{bad}"}}', "octets", "is not base64", "base64 -w0") for bad in (
        "A", "AB", "AA=", "====", "AA==AAAA", "A" * 254 + "==AAAA", "AA\\nAA", "AA A", "AAé")),
    ('{"octets":[1,2]}', "octets", "found a list", "base64"),
    ('{"octets":"AAAA\nAAAA"}', "octets", "line break", "base64 -w0"),
    ('{"texts":"a"}', "texts", "expected a list", "[ ]"),
    ('{"texts":["a",null]}', "texts[1]", "found null", "quotes"),
    ('{"inners":[[]]}', "inners[0]", "expected an object", "{ }"),
    ('{"text":"\\ud800"}', "text", "no character", "in pairs"),
    ('{"text":"\\udc00\\ud800"}', "text", "no character", "in pairs"),
    ('{"text":"C:\\dir"}', "text", "no character", "backslash"),
    ('{"text":"a\0"}', "text", "control character", "escape"),
    (b'{"text":"caf\xe9"}', "text", "not UTF-8", "UTF-8"),
    (b'{"inner":{"\xc0\x80":1}}', "inner", "not UTF-8", "UTF-8"),
    ('{"text":"a"}'.encode("utf-16"), "", "byte 0xff", "not UTF-16"),
    ('{“text”:"a"}', "", "byte 0xe2", "straight quotes"),
    ("{'text':'a'}", "", "`'text'`", "double quotes only"),
    ("{text:1}", "", "name of a field", "double quotes"),
    ('{"text":"a" // b\n}', "text", "`//`", "no comments"),
    ('{"text":"a",}', "text", "comma", "remove"),
    ('{"texts":["a",]}', "texts[0]", "comma", "remove"),
    ('{"texts":["a"}', "texts[0]", "`,` or `]`", "close brackets"),
    ('{"text":"a" "sign":1}', "text", "`,` or `}`", "comma"),
    ('{"text"="a"}', "text", "`:`", "colon"),
    ('{"inner":{"text":"a\\', "inner.text", "does not end", "double quote"),
    ('{"inner":{"aBool":true', "inner.aBool", "end of the text", "all of it"),
    ("[]", "", "expected an object", "{ }"), ("null", "", "found null", "{ }"),
    ("text=a", "", "`text=a`", "{ }"), ("{}{}", "", "end of the text", "one object"),
]


class Probe:
    def __init__(self, program):
        self.program = program

    def ask(self, way, questions, room=16 << 20):
        """For each (name of a type, bytes or text): bytes, or a Fault."""
        def sized(data):
            data = data.encode() if isinstance(data, str) else data
            return struct.pack(">I", len(data)) + data

        given = b"".join(way + struct.pack(">I", room) + sized(name) + sized(data)
                         for name, data in questions)
        out = subprocess.run([self.program], input=given, stdout=subprocess.PIPE, check=True).stdout
        answers, at = [], 0
        while at < len(out):
            code, size = struct.unpack_from(">BI", out, at)
            data, at = out[at + 5:at + 5 + size], at + 5 + size
            answers.append(Fault(code, *data.decode().split("\n")) if code else data)
        assert len(answers) == len(questions)
        return answers

    def to_wire(self, text, name=KINDS, **options):
        return self.ask(b"w", [(name, text)], **options)[0]

    def to_json(self, wire, **options):
        return self.ask(b"j", [(KINDS, wire)], **options)[0]


def load_types(path):
    with open(path, "rb") as f:
        files = descriptor_pb2.FileDescriptorSet.FromString(f.read()).file
    return message_factory.GetMessages(list(files))


def scalar(field, draw):
    if field.cpp_type in RANGES:
        low, high = RANGES[field.cpp_type]
        some = draw.randint(low, high)
        return draw.choice([low, high, 0, some, some >> draw.randrange(64)])
    if field.type == Field.TYPE_ENUM:
        return draw.choice([*field.enum_type.values_by_number, -9, 99])
    if field.type == Field.TYPE_BYTES:
        return draw.randbytes(draw.choice([0, 1, 2, 3, 32, 127, 128, 191, 192, 193, 600]))
    if field.type == Field.TYPE_STRING:
        return "".join(draw.choices(LETTERS, k=draw.choice([0, 1, 5, 70])))
    return draw.random() < 0.5


def fill(message, draw, depth=3):
    message.SetInParent()
    for field in message.DESCRIPTOR.fields:
        is_list, inner = field.label == Field.LABEL_REPEATED, field.message_type is not None
        if draw.random() < 0.4 or (inner and depth == 0):
            continue
        held = getattr(message, field.name)
        for _ in range(draw.randrange(4) if is_list else 1):
            if inner:
                fill(held.add() if is_list else held, draw, depth - 1)
            elif is_list:
                held.append(scalar(field, draw))
            else:
                setattr(message, field.name, scalar(field, draw))
    return message


def respell(value, descriptor, draw):
    """The same message as another writer might have it."""
    def one(field, item):
        if field.message_type:
            return respell(item, field.message_type, draw)
        if field.type == Field.TYPE_BYTES and draw.random() < 0.5:
            return base64.urlsafe_b64encode(base64.b64decode(item)).decode().rstrip("=")
        return draw.choice([int, str])(item) if field.cpp_type in RANGES else item

    members = []
    for field in descriptor.fields:
        item = value.get(field.json_name)
        if isinstance(item, list):
            item = [one(field, each) for each in item]
        elif item is not None:
            item = one(field, item)
        if item is not None or draw.random() < 0.1:
            members.append((draw.choice([field.name, field.json_name]), item))
    draw.shuffle(members)
    return dict(members)


def check_random(probe, types, draw, rounds):
    kinds = [*types.values(), *[types[KINDS]] * 4]
    messages = [fill(kind(), draw) for kind in kinds for _ in range(rounds)]
    # Two encodings in a row are one message: lists join, the last value counts, messages merge.
    wires = [(type(m), m.SerializeToString() + tail) for m in messages for tail in (
        b"", fill(type(m)(), draw, 1).SerializeToString() + b"\xf8\x7f\x01")]
    answers = probe.ask(b"j", [(kind.DESCRIPTOR.full_name, wire) for kind, wire in wires])
    for (kind, wire), answer in zip(wires, answers):
        right = json_format.MessageToDict(kind.FromString(wire))
        assert answer == answer.splitlines()[0], answer
        assert json.dumps(json.loads(answer)) == json.dumps(right), (kind, wire, answer, right)
    texts = []
    for message in messages:
        value = json_format.MessageToDict(message, use_integers_for_enums=draw.random() < 0.5,
                                          including_default_value_fields=draw.random() < 0.3)
        texts.append((message, json_format.MessageToJson(message), True))
        texts.append((message, json.dumps(respell(value, message.DESCRIPTOR, draw),
                                          ensure_ascii=False), False))
    answers = probe.ask(b"w", [(m.DESCRIPTOR.full_name, text) for m, text, _ in texts])
    for (message, text, in_order), answer in zip(texts, answers):
        assert isinstance(answer, bytes), (text, answer)
        assert type(message).FromString(answer) == message, (text, answer)
        if in_order and message.DESCRIPTOR.full_name != KINDS:  # it has a list that is not packed
            assert answer == message.SerializeToString(), (text, answer)
    return len(messages)


def check_tables(probe, types):
    for (text, value), answer in zip(TAKEN, probe.ask(b"w", [(KINDS, t) for t, _ in TAKEN])):
        assert answer == json_format.ParseDict(value, types[KINDS]()).SerializeToString(), text
    for row, fault in zip(REFUSED, probe.ask(b"w", [(KINDS, row[0]) for row in REFUSED])):
        assert isinstance(fault, Fault) and fault[:2] == (INVALID, row[1]), (row, fault)
        assert row[2] in fault.cause and row[3] in fault.remedy, (row, fault)
    fault = probe.to_wire('{"signers": [{}, {},\n {"party": "é"}, {"party": 7}]}', SIMULATE)
    assert (fault.path, fault.place) == ("signers[3].party", "2:28"), fault
    assert "has none" in probe.to_wire('{"a":1}', "concordat.v1.CloseRequest").remedy
    whole = json_format.MessageToJson(fill(types[KINDS](), random.Random(1), 1), indent=0).encode()
    cut = [(KINDS, whole[:size]) for size in range(1, len(whole), 1 + len(whole) // 500)]
    assert all(isinstance(fault, Fault) for fault in probe.ask(b"w", cut))


def check_wires(probe):
    assert json.loads(probe.to_json(b"\x6a\x06a\xff\0\xed\xa0\x80")) == {
        "text": "a\ufffd\0\ufffd\ufffd\ufffd"}
    assert probe.to_json(b"\x88\x01\x01\x8a\x01\x02\x02\x03\x82\x01\x00") == b'{"int32s":[1,2,3]}'
    assert probe.to_json(b"\x08\x02\x20\x80\x80\x80\x80\x10") == b'{"aBool":true}'
    for bad in (b"\x6a\x02a", b"\x08", b"\x68\x01", b"\x7a\x01\x08", b"\x9a\x01\x03abc", b"\0"):
        assert probe.to_json(bad).code == INVALID, bad


def check_limits(probe, types):
    def nested(depth):
        return '{"inner":' * (depth - 1) + "{}" + "}" * (depth - 1)

    deepest = probe.to_wire(nested(DEPTH_MAX))
    assert probe.to_json(deepest) == nested(DEPTH_MAX).encode()
    deeper = b"\x7a" + types[KINDS](octets=deepest).SerializeToString()[1:]
    assert probe.to_json(deeper).code == LIMIT
    for depth in (DEPTH_MAX + 1, 100000):
        fault = probe.to_wire(nested(depth))
        assert fault.code == LIMIT and fault.path.startswith("...inner.inner"), fault
    longest = '{"text":"' + "a" * (BYTES_MAX - 11) + '"}'
    assert len(probe.to_wire(longest)) == BYTES_MAX - 6
    assert probe.to_wire(longest + " ").code == LIMIT
    text = b'{"octets":"AAAA","inners":[{"int32s":[1,2]},{"text":"abc"}]}'
    wire = probe.to_wire(text)
    assert probe.to_wire(text, room=len(wire)) == wire
    assert probe.to_json(wire, room=len(text)) == text
    assert all(probe.to_wire(text, room=room).code == LIMIT for room in range(len(wire)))
    assert all(probe.to_json(wire, room=room).code == LIMIT for room in range(len(text)))


def check_description(probe, types):
    """tests/integration/clients/stock_tools.py has it validated."""
    api = json.loads(subprocess.check_output([probe.program, "openapi"]))
    schemas, paths = api["components"]["schemas"], set(api["paths"])
    for name, kind in types.items():
        if name.startswith("concordat."):
            assert set(schemas[name]["properties"]) == {f.json_name for f in kind.DESCRIPTOR.fields}
            for service in kind.DESCRIPTOR.file.services_by_name.values():
                assert {f"/{service.full_name}/{m.name}" for m in service.methods} <= paths
    assert "32 random bytes" in schemas["concordat.v1.Body"]["properties"]["salt"]["description"]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("probe")
    parser.add_argument("descriptors")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--rounds", type=int, default=5, help="random messages of each type")
    args = parser.parse_args()
    probe, types = Probe(args.probe), load_types(args.descriptors)
    check_tables(probe, types)
    check_wires(probe)
    check_description(probe, types)
    check_limits(probe, types)
    count = check_random(probe, types, random.Random(args.seed), args.rounds)
    print(f"ok: {count} random messages of {len(types)} types agree with json_format both ways "
          f"(seed {args.seed}); {len(REFUSED)} bad texts get path, cause and remedy")


if __name__ == "__main__":
    main()
