"""gRPC reflection at a node, asked by grpcio: what it tells, to whom, and its limits."""
import glob
import os
import queue
import threading

from google.protobuf import descriptor_pb2, message_factory

import harness
from harness import check, equal
from lab_client import grpc

PATH = "/grpc.reflection.{}.ServerReflection/ServerReflectionInfo"


class Described:
    """The .proto files, as the build has compiled them."""

    def __init__(self, build):
        with open(os.path.join(build, "proto", "descriptor.pb"), "rb") as f:
            self.files = {p.name: p for p in
                          descriptor_pb2.FileDescriptorSet.FromString(f.read()).file}
        self.types = message_factory.GetMessages(list(self.files.values()))
        self.methods = {f"/{file.package}.{service.name}/{method.name}": method
                        for file in self.files.values() for service in file.service
                        for method in service.method}
        self.question = self.types["grpc.reflection.v1.ServerReflectionRequest"]
        self.answer = self.types["grpc.reflection.v1.ServerReflectionResponse"]


def start(described, channel, questions, version="v1", session=None):
    """A question is the fields of a request, or bytes."""
    call = channel.stream_stream(
        PATH.format(version), lambda q: q if isinstance(q, bytes) else
        described.question(**q).SerializeToString(), described.answer.FromString)
    return call(iter(questions), timeout=120, wait_for_ready=True,
                metadata=[("concordat-session", session)] if session else [])


def refusal(stream):
    try:
        for _ in stream:
            pass
    except grpc.RpcError as error:
        return dict(error.trailing_metadata() or ()).get("concordat-reason") or error.code().name
    return None


def files_of(answer):
    return [descriptor_pb2.FileDescriptorProto.FromString(data)
            for data in answer.file_descriptor_response.file_descriptor_proto]


def check_answers(described, channel, version):
    """One question after the other on one stream, as tools do it."""
    questions = queue.Queue()
    stream = start(described, channel, iter(questions.get, None), version)

    def ask(**fields):
        questions.put({"host": "here", **fields})
        answer = next(stream)
        assert answer.original_request == described.question(host="here", **fields), answer
        return answer

    services = {s.name for s in ask(list_services="").list_services_response.service}
    assert services == {path.split("/")[1] for path in described.methods}, services
    for name, file in described.files.items():
        told = files_of(ask(file_by_filename=name))
        assert told[0] == file, name
        assert {n for f in told for n in f.dependency} == {f.name for f in told[1:]}, name
    for symbol in ("Ledger", "Ledger.Submit", "Body", "Body.salt", "Event.legal_opt", "End",
                   "END_FAULT"):
        told = files_of(ask(file_containing_symbol="concordat.v1." + symbol))
        assert told[0].name == "concordat/v1/ledger.proto", symbol
    assert "How to submit" in str(told[0].source_code_info)
    assert ask(all_extension_numbers_of_type="concordat.v1.At").HasField(
        "all_extension_numbers_response")
    for unknown in ({"file_by_filename": "ledger.proto"}, {"file_containing_symbol": "Ledger"},
                    {"file_containing_symbol": ""}, {"all_extension_numbers_of_type": "At"},
                    {"file_containing_extension": {"containing_type": "concordat.v1.At"}}):
        assert ask(**unknown).error_response.error_code == 5, unknown
    questions.put(None)
    check(refusal(stream) is None, f"reflection {version} tells {len(services)} services, "
                                   f"{len(described.files)} files, and what it does not know")


def check_limits(described, channel):
    names = list(described.files) * 5  # their answers are ten times what a stream may queue
    told = [files_of(answer)[0].name for answer in
            start(described, channel, [{"file_by_filename": name} for name in names])]
    check(told == names, f"{len(names)} questions at once are answered in order")
    assert refusal(start(described, channel, [])) is None
    for bad in (b"", b"\x1a\x05a", b"\x18\x01", b"\x1a\x01\xff"):
        assert refusal(start(described, channel, [{"list_services": ""}, bad])) == "MALFORMED", bad
    assert refusal(start(described, channel, [{"list_services": "a" * 1021}])) is None
    assert refusal(start(described, channel, [{"list_services": "a" * 1022}])) == "TOO_LARGE"
    asked = threading.Event()

    def many():  # 30 MB of answers
        try:
            yield from [{"host": "a" * 500, "file_containing_symbol": "concordat.v1.Query"}] * 1000
        finally:
            asked.set()

    stream = start(described, channel, many())
    stream.add_done_callback(lambda _: asked.set())
    asked.wait(120)
    equal(refusal(stream), "RATE_LIMITED", "who asks and does not read is refused")


def check_reflection(described, certified, stranger, session):
    """Two channels to one node, with and without a certificate, and a session of that node."""
    root = os.path.join(harness.ROOT, "proto")
    equal(set(glob.glob("**/*.proto", root_dir=root, recursive=True)), set(described.files),
          "the tables have every .proto file (proto_sources in proto/meson.build)")
    for version in ("v1", "v1alpha"):
        check_answers(described, certified, version)
        got = [refusal(start(described, stranger, [{"list_services": ""}], version, shown))
               for shown in (None, "made-up", session)]
        check(got == ["DENIED", "SESSION_ENDED", None], f"a certificate or a session: {got}")
    check_limits(described, certified)
