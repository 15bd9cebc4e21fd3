import Bytes
import ClusterMetadata
import EventLoop
import KafkaGateway
import KafkaMessages
import KafkaProtocol
import LogEngine
import Syscalls

/// APIs of the tests: each takes a Heartbeat's body and answers with one.
///
/// The reply's error code is the request's generation, by which answers are told apart.
enum TestApis {
    static let table = ApiTable([
        .init(Late.self, needs: []), .init(Parked.self, needs: []), .init(FromFile.self, needs: []),
        .init(Large.self, needs: []),
        .init(InTurn.self, needs: []), .init(Blocking.self, needs: []),
        .init(AtOnce.self, needs: []), .init(Throttled.self, needs: []),
        .init(Much.self, needs: []),
    ])

    /// Answers at once.
    enum AtOnce: OpenApi {
        static let key = ApiKey.heartbeat
        static let versions: ClosedRange<Int16> = 0...4

        static func begin(
            _ request: HeartbeatRequest, frame: inout MutableRawSpan, in context: RequestContext
        ) -> Outcome {
            .reply(context.reply(TestApis.response(request)))
        }
    }

    /// Waits until its gate is opened, or for as many milliseconds as the member's name says.
    ///
    /// Behind it further requests of its kind begin, unless the member's name has a second part:
    /// the gate that lets them begin.
    enum Late: OpenApi {
        static let key = ApiKey.produce
        static let versions: ClosedRange<Int16> = 0...4

        static func begin(
            _ request: HeartbeatRequest, frame: inout MutableRawSpan, in context: RequestContext
        ) -> Outcome {
            TestApis.wait(request, as: .append, in: context)
        }
    }

    /// Waits likewise, and holds its connection; it may be answered at any time.
    enum Parked: OpenApi {
        static let key = ApiKey.fetch
        static let versions: ClosedRange<Int16> = 0...4

        static func begin(
            _ request: HeartbeatRequest, frame: inout MutableRawSpan, in context: RequestContext
        ) -> Outcome {
            TestApis.wait(request, as: .poll, in: context)
        }
    }

    /// Waits likewise, and holds its connection, as a member of a group does for the others.
    enum InTurn: OpenApi {
        static let key = ApiKey.offsetCommit
        static let versions: ClosedRange<Int16> = 0...4

        static func begin(
            _ request: HeartbeatRequest, frame: inout MutableRawSpan, in context: RequestContext
        ) -> Outcome {
            TestApis.wait(request, as: .turn, in: context)
        }
    }

    /// What a request waits for.
    enum Wait { case append, poll, turn }

    /// Answers with as many bytes of a file as the generation says; from `descriptor` by the
    /// kernel, else by reading.
    enum FromFile: OpenApi {
        static let key = ApiKey.listOffsets
        static let versions: ClosedRange<Int16> = 0...4

        static func begin(
            _ request: HeartbeatRequest, frame: inout MutableRawSpan, in context: RequestContext
        ) -> Outcome {
            var response = FetchResponse()
            var slices: [FileSlice] = []
            for index in 0..<2 {
                var topic = FetchResponse.Responses()
                var partition = FetchResponse.Responses.Partitions()
                partition.records = .spliced(byteCount: Int(request.generationId))
                topic.partitions = [partition]
                response.responses.append(topic)
                slices.append(
                    FileSlice(
                        file: TestFile(isKernels: request.memberId == "descriptor"),
                        offset: index * 5, count: Int(request.generationId)))
            }
            return .reply(context.replyHeader.reply(response, version: 4, slices: slices))
        }
    }

    /// Answers at once (or never, for the member `silent`), and is not read for as many milliseconds
    /// as the generation says; opens the gate of the group.
    enum Throttled: OpenApi {
        static let key = ApiKey.leaveGroup
        static let versions: ClosedRange<Int16> = 0...4

        static func begin(
            _ request: HeartbeatRequest, frame: inout MutableRawSpan, in context: RequestContext
        ) -> Outcome {
            if !request.groupId.isEmpty { Gate.named(request.groupId).open(tell: []) }
            guard request.memberId != "silent" else {
                return .silenceAndPause(milliseconds: request.generationId)
            }
            var context = context
            context.throttle(request.generationId)
            return .reply(context.reply(TestApis.response(request)))
        }
    }

    /// Makes an answer that takes as many bytes as the generation says; its code is 1.
    enum Much: OpenApi {
        static let key = ApiKey.syncGroup
        static let versions: ClosedRange<Int16> = 0...4

        static func begin(
            _ request: HeartbeatRequest, frame: inout MutableRawSpan, in context: RequestContext
        ) -> Outcome {
            guard context.loop.memory.take(forAnswer: Int(request.generationId)) else {
                return .close(.responseSize)
            }
            var response = HeartbeatResponse()
            response.errorCode = 1
            return .reply(context.reply(response))
        }
    }

    /// Answers with some more bytes in memory than the generation says.
    enum Large: OpenApi {
        static let key = ApiKey.metadata
        static let versions: ClosedRange<Int16> = 0...4

        static func begin(
            _ request: HeartbeatRequest, frame: inout MutableRawSpan, in context: RequestContext
        ) -> Outcome {
            var topic = DeleteTopicsResponse.Responses()
            topic.name = String(repeating: "x", count: 1000)
            var response = DeleteTopicsResponse()
            response.responses = Array(repeating: topic, count: Int(request.generationId) / 1000)
            return .reply(context.replyHeader.reply(response, version: 1))
        }
    }

    /// Keeps the whole loop until the gate of the group is opened, five seconds at most.
    enum Blocking: OpenApi {
        static let key = ApiKey.joinGroup
        static let versions: ClosedRange<Int16> = 0...4

        static func begin(
            _ request: HeartbeatRequest, frame: inout MutableRawSpan, in context: RequestContext
        ) -> Outcome {
            Gate.named(request.groupId + " begun").open(tell: [])
            Gate.named(request.groupId).await()
            Gate.named(request.groupId + " ended").open(tell: [])
            return .reply(context.reply(TestApis.response(request)))
        }
    }

    static func response(_ request: HeartbeatRequest) -> HeartbeatResponse {
        var response = HeartbeatResponse()
        response.errorCode = Int16(truncatingIfNeeded: request.generationId)
        return response
    }

    private static func wait(
        _ request: HeartbeatRequest, as wait: Wait, in context: RequestContext
    ) -> Outcome {
        let gate = Gate.named(request.groupId)
        let words = request.memberId.split(separator: " ").map(String.init)
        let first = words.count > 1 ? Gate.named(words[1]) : nil
        if wait == .append { Gate.named(request.groupId + " begun").open(tell: []) }
        if wait == .poll { Gate.named(request.groupId + " polls").open(tell: []) }
        guard !gate.isOpen else { return .reply(context.reply(response(request))) }
        let timeoutMs = words.first.flatMap { Int64($0) } ?? 60_000
        return .wait(
            Pending(
                header: context.replyHeader, response: response(request),
                gate: gate, first: first, wait: wait,
                deadline: context.loop.now.advanced(byMilliseconds: timeoutMs)))
    }

    private struct Pending: Waiting {
        let header: ReplyHeader
        let response: HeartbeatResponse
        let gate: Gate
        let first: Gate?
        let wait: Wait
        let deadline: Instant

        var isAwaitedAtStop: Bool { wait == .append }
        var canEndEarly: Bool { wait == .poll }
        var allowsPipelining: Bool { wait == .append && first?.isOpen != false }
        var keptByteCount: Int { allowsPipelining ? 0 : 100 }
        var watched: [ObjectIdentifier] {
            [ObjectIdentifier(allowsPipelining ? gate : first ?? gate)]
        }

        mutating func finish(in loop: LoopContext) -> Reply? {
            guard gate.isOpen || loop.isDue(deadline) else { return nil }
            return header.reply(response)
        }
    }
}

/// What a test opens so that requests which wait for it are answered.
final class Gate: Sendable {
    private let state = Lock(false)
    private static let gates = Lock<[String: Gate]>([:])

    var isOpen: Bool { state.withLock { $0 } }

    func open(tell mailboxes: [Mailbox<LoopEvent>]) {
        state.withLock { $0 = true }
        for mailbox in mailboxes {
            mailbox.post(.advanced(ObjectIdentifier(self)))
        }
    }

    /// Returns when it is open, or after 30 s.
    func await() {
        _ = eventually { isOpen }
    }

    /// The gate of a name, which is made when it is first asked for.
    static func named(_ name: String) -> Gate {
        gates.withLock { gates in
            if let gate = gates[name] { return gate }
            let gate = Gate()
            gates[name] = gate
            return gate
        }
    }
}

/// A file of some 6 MB whose byte at each position is the position's remainder by 251.
final class TestFile: DiskFile {
    private let isKernels: Bool
    static let size = pattern.count
    static let pattern = [UInt8]((0...250).map { UInt8($0) }).repeated(4096 * 6)

    /// All of them share it.
    private static let file: FileDescriptor = {
        do {
            let path = "/tmp/strom-gateway-tests-\(RandomBytes.integer())"
            let file = try FileDescriptor.open(path, [.write, .create])
            try file.write(unsafe pattern.span.bytes, at: 0)
            try FileSystem.remove(path)
            return file
        } catch {
            preconditionFailure("\(error)")
        }
    }()

    init(isKernels: Bool) { self.isKernels = isKernels }

    var descriptor: CInt? { isKernels ? Self.file.rawValue : nil }
    func status() throws(Errno) -> FileStatus {
        FileStatus(size: Self.size, allocated: Self.size, modified: Timestamp(rawValue: 0))
    }
    func read(into buffer: inout MutableRawSpan, at offset: Int) throws(Errno) -> Int {
        try Self.file.read(into: &buffer, at: offset)
    }
    func write(_ bytes: RawSpan, at offset: Int) throws(Errno) {}
    func truncate(to size: Int) throws(Errno) {}
    func setModified(_ time: Timestamp) throws(Errno) {}
    func reserve(_ count: Int, at offset: Int) throws(Errno) -> Bool { false }
    func startWriteBack() throws(Errno) {}
    func sync() throws(Errno) {}
}

extension [UInt8] {
    fileprivate func repeated(_ count: Int) -> [UInt8] {
        var all: [UInt8] = []
        all.reserveCapacity(self.count * count)
        for _ in 0..<count {
            all += self
        }
        return all
    }
}
