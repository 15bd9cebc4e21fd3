internal import KafkaGateway
package import KafkaProtocol
internal import Syscalls
package import Telemetry

/// What was counted of one API's requests.
package struct ApiFigures: Sendable {
    package internal(set) var requests = 0
    package internal(set) var requestBytes = 0
    package internal(set) var replyBytes = 0
    /// The loop time of each request, from its beginning until it is answered or starts to wait.
    package internal(set) var serving = Histogram()
    /// How long those waited that could not be answered at once; by the clock of the loop's turns.
    package internal(set) var waiting = Histogram()
    /// How often each error code other than 0 was answered, for a request or a part of it.
    package internal(set) var errors: [ErrorCode: Int] = [:]
    /// Answers after which the client had to pause, since it had used up a quota.
    package internal(set) var throttled = 0
    /// How long these pauses were.
    package internal(set) var throttledMs: Int64 = 0

    mutating func add(_ other: ApiFigures) {
        requests += other.requests
        requestBytes += other.requestBytes
        replyBytes += other.replyBytes
        serving.add(other.serving)
        waiting.add(other.waiting)
        errors.merge(other.errors, uniquingKeysWith: +)
        throttled += other.throttled
        throttledMs += other.throttledMs
    }
}

/// Counts the requests of one loop.
///
/// The counters are not shared; another thread reads them by sending the loop an event. If metering is
/// off, nothing is counted and no clock is read.
struct LoopMeter {
    let isOn: Bool
    /// By the index of the API's key.
    private var figures: [ApiFigures]
    private(set) var clients = ClientMeter()

    init(isOn: Bool) {
        self.isOn = isOn
        figures = isOn ? Array(repeating: ApiFigures(), count: ApiKey.indexCount) : []
    }

    /// What was counted, of the APIs that were asked for.
    var byKey: [ApiKey: ApiFigures] {
        var byKey: [ApiKey: ApiFigures] = [:]
        for (key, figures) in figures.enumerated() where figures.requests > 0 {
            byKey[ApiKey(index: key)] = figures
        }
        return byKey
    }

    /// When a request begins; nil where nothing is counted.
    func start() -> Instant? {
        isOn ? .now() : nil
    }

    /// Counts a request that was begun.
    mutating func served(
        _ key: ApiKey, _ frame: RawSpan, since start: Instant?, on connection: MeteredConnection
    ) {
        let index = key.index
        guard let start, figures.indices.contains(index) else { return }
        let end = Instant.now()
        figures[index].requests += 1
        figures[index].requestBytes += frame.byteCount
        figures[index].serving.add(nanoseconds: end.nanoseconds - start.nanoseconds)
        clients.use(of: frame, on: connection, at: end)
            .serve(byteCount: frame.byteCount, from: start, to: end)
    }

    /// Counts an answer, the errors in it, and the pause that the client has to make after it.
    mutating func answered(_ key: ApiKey, _ reply: Reply, on connection: MeteredConnection) {
        let index = key.index
        guard isOn, figures.indices.contains(index) else { return }
        figures[index].replyBytes += reply.byteCount
        for (code, count) in reply.errors {
            figures[index].errors[ErrorCode(rawValue: code), default: 0] += count
        }
        connection.use?.answer(byteCount: reply.byteCount)
        throttled(key, milliseconds: reply.throttleMs, on: connection)
    }

    /// Counts a pause that a client has to make.
    mutating func throttled(
        _ key: ApiKey, milliseconds: Int32, on connection: MeteredConnection
    ) {
        let index = key.index
        guard isOn, milliseconds > 0, figures.indices.contains(index) else { return }
        figures[index].throttled += 1
        figures[index].throttledMs += Int64(milliseconds)
        connection.use?.throttle(milliseconds: milliseconds)
    }

    /// Counts the end of a wait.
    mutating func waited(_ key: ApiKey, from begin: Instant, to end: Instant) {
        guard isOn, figures.indices.contains(key.index) else { return }
        figures[key.index].waiting.add(
            nanoseconds: end.nanoseconds - begin.nanoseconds)
    }
}
