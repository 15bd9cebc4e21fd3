internal import ClusterBroker
internal import ClusterPeers
internal import KafkaGateway
internal import KafkaMessages
internal import KafkaProtocol
internal import Syscalls

/// A connection from a client or a node to an address.
///
/// It is made with the first request, and never again after it has ended. All of it runs in the world's one thread.
final class SimulatedConnection: @unchecked Sendable {
    /// What a checker is shown of a request at the broker, whether or not the reply arrives.
    struct Witness<Answer: Sendable>: Sendable {
        /// The request has taken its first step.
        var begun: @Sendable (SimulatedProcess) -> Void = { _ in }
        /// The reply leaves, and the client still waits for it.
        var answered: @Sendable (Answer, SimulatedProcess) -> Void = { _, _ in }
    }

    let address: PeerAddress
    let origin: ConnectionEnd
    private(set) var isOpen = true
    /// What a node checks with the first exchange of a real connection; nil if any node may answer.
    var check: PeerCheck?
    /// Whether a request may still take effect after the connection was closed.
    private let deliversLate: Bool
    /// Set for a client's connection to a relay.
    let line: RelayChecker.Line?
    /// Whether a relay has made it for a client.
    var isOfRelay = false
    private let stage: ClusterStage
    /// Nil if no machine has the address.
    private let target: (listener: String, requests: SimulatedStream, replies: SimulatedStream)?
    /// The requests without a reply, oldest first.
    private var pending: [(number: Int, fail: @Sendable (PeerFailure) -> Void)] = []
    private var lastNumber = 0
    /// The broker's end, and the number of its process.
    private var served: (connection: ServedConnection, process: Int)?
    /// The replies that the broker has handed to its socket; files are read when they leave.
    private var outgoing: [(reply: Reply, deliver: (ArraySlice<UInt8>) -> Bool)] = []

    init(
        from origin: ConnectionEnd = .client, to address: PeerAddress, deliversLate: Bool = true,
        on stage: ClusterStage
    ) {
        self.origin = origin
        self.address = address
        self.deliversLate = deliversLate
        self.stage = stage
        line = stage.listener(at: address)?.relayTarget.flatMap { stage.relays?.connect(to: $0) }
        target = stage.listener(at: address).map { listener in
            let broker = ConnectionEnd.machine(listener.machine)
            return (
                listener.name,
                SimulatedStream(from: origin, to: broker, carriesRequests: true, on: stage),
                SimulatedStream(from: broker, to: origin, carriesRequests: false, on: stage)
            )
        }
        stage.add(self)
    }

    /// Whether a request has no reply yet.
    var isAwaitingReply: Bool { !pending.isEmpty }

    /// What the wall clock of the machine at the other end says.
    var brokerTime: Timestamp { stage.wallTime(at: address) }

    // MARK: The sender's end

    /// Sends a request; `done` is called once, in a later event.
    ///
    /// When its time is up, the connection is closed.
    func send<Answer>(
        _ request: EncodedRequest<Answer>, timeoutMs: Int64, witness: Witness<Answer> = Witness(),
        _ done: @escaping @Sendable (Result<Answer, PeerFailure>) -> Void
    ) {
        guard isOpen else { return soon { done(.failure(.disconnected)) } }
        lastNumber += 1
        let number = lastNumber
        pending.append((number, { done(.failure($0)) }))
        guard let target else { return soon { [self] in close(.refused) } }
        let timer = origin.event { [weak self] _ in self?.expire(number) }
        if let machine = origin.machine {
            stage.add(timer, at: stage.instant(at: machine).advanced(byMilliseconds: timeoutMs))
        } else {
            stage.add(timer, after: timeoutMs * 1_000)
        }
        target.requests.send { [self] process in
            serve(request, at: process, witness) { [self] answer in
                guard pending.first?.number == number else { return }
                pending.removeFirst()
                done(.success(answer))
            }
        }
    }

    /// Sends a Produce with acks=0, which gets no reply.
    func post<Answer>(_ request: EncodedRequest<Answer>, witness: Witness<Answer>) {
        guard isOpen else { return }
        target?.requests.send { [self] process in
            serve(request, at: process, witness, isSilent: true) { _ in }
        }
    }

    /// Closes the sender's end; requests without a reply fail.
    func close(_ failure: PeerFailure = .disconnected) {
        guard isOpen else { return }
        let failed = pending
        end(isNoticed: true)
        guard !failed.isEmpty else { return }
        soon { for request in failed { request.fail(failure) } }
    }

    /// Loses what is under way, and tells the sender a moment later; until then its requests go to a new connection.
    ///
    /// With `isServedOn` the broker learns of the end at once, and goes on with the requests that it has received.
    func breakOff(isServedOn: Bool = false) {
        guard isOpen else { return }
        let failed = pending
        let broker = served
        if isServedOn { served.take()?.connection.noteEnd() }
        discard()
        if let broker, let machine = stage.listener(at: address)?.machine {
            stage.add(to: (machine, broker.process), within: 0..<1000) { $0.turn() }
        }
        let failure = origin.event { _ in for request in failed { request.fail(.disconnected) } }
        stage.add(failure, after: 50_000)
    }

    /// Gives up the sender's end, and tells the broker if `isNoticed`.
    func end(isNoticed: Bool) {
        guard isOpen else { return }
        guard deliversLate else { return discard() }
        isOpen = false
        pending = []
        outgoing = []
        target?.replies.discard()
        guard isNoticed else {
            target?.requests.cut()
            return
        }
        target?.requests.finish { [self] process in
            guard let process, let served, served.process == process.number else { return }
            served.connection.noteEnd()
            process.turn()
        }
    }

    /// Ends both ends at once: nothing more comes of any request.
    func discard() {
        isOpen = false
        pending = []
        outgoing = []
        target?.requests.discard()
        target?.replies.discard()
        served?.connection.discard()
    }

    private func expire(_ number: Int) {
        guard let index = pending.firstIndex(where: { $0.number == number }) else { return }
        let overdue = pending.remove(at: index)
        close()
        overdue.fail(.timedOut)
    }

    private func soon(_ body: @escaping @Sendable () -> Void) {
        stage.add(origin.event { _ in body() }, after: 10)
    }

    // MARK: The broker's end

    private func serve<Answer>(
        _ request: EncodedRequest<Answer>, at process: SimulatedProcess?,
        _ witness: Witness<Answer>, isSilent: Bool = false,
        _ take: @escaping @Sendable (Answer) -> Void
    ) {
        if served == nil, let process, let check {
            var response = ApiVersionsResponse()
            response.nodeId = process.broker.nodeID
            response.isOtherCluster = check.request.senderClusterId != process.broker.clusterID
            if case .wrong(let failure) = check.verdict(on: response) { return reset(failure) }
        }
        guard let process, let connection = accepted(by: process) else {
            return reset(served == nil ? .refused : .disconnected)
        }
        let request =
            line.flatMap { stage.relays?.relay(request, on: $0, begun: witness.begun) } ?? request
        connection.receive(request) { [unowned process, isRelayed = line != nil] in
            if !process.isDown, !isRelayed { witness.begun(process) }
        } send: { [self, unowned process] reply in
            guard isOpen, !isSilent || reply.end != nil else { return }
            send(reply, from: process) { [self] frame in
                guard let answer = request.read(frame) else { return false }
                witness.answered(answer, process)
                target?.replies.send { _ in take(answer) }
                return true
            }
        }
        process.turn()
    }

    /// The broker's end of the connection; nil if the process does not have it, and takes no new one.
    private func accepted(by process: SimulatedProcess) -> ServedConnection? {
        guard served == nil, let target, !process.gateway.isStopping else {
            guard let served, served.process == process.number else { return nil }
            return served.connection.isClosed ? nil : served.connection
        }
        let connection = process.gateway.accept(
            on: target.listener, port: address.port, relayingTo: line?.target
        ) { [self] in reset(.disconnected) }
        if let line { connection.info.principal = line.principal }
        if let check { connection.info.clientSoftwareName = check.request.clientSoftwareName }
        served = (connection, process.number)
        return connection
    }

    /// Sends a reply behind the others.
    ///
    /// One with parts of files leaves a moment later, when the socket takes it.
    private func send(
        _ reply: Reply, from process: SimulatedProcess,
        _ deliver: @escaping (ArraySlice<UInt8>) -> Bool
    ) {
        outgoing.append((reply, deliver))
        guard outgoing.count == 1 else { return }
        guard !reply.slices.isEmpty else { return flush(from: process) }
        stage.add(to: (process.node, process.number), within: 0..<300) { [self] in flush(from: $0) }
    }

    private func flush(from process: SimulatedProcess) {
        while isOpen, !outgoing.isEmpty, !process.isDown {
            let (reply, deliver) = outgoing.removeFirst()
            guard let frame = reply.frame else {
                served?.connection.close()
                break
            }
            guard deliver(frame) else {
                process.checkers.report(
                    line == nil ? "C-1" : "ZR1", "\(address) sends a malformed reply: \(frame)")
                break
            }
        }
        outgoing = []
    }

    /// Tells the sender that the broker's end is gone.
    private func reset(_ failure: PeerFailure) {
        outgoing = []
        target?.replies.send { [self] _ in close(failure) }
    }
}

/// The one connection that a client or a node has for a purpose; a new one takes its place when needed.
final class ConnectionSlot: @unchecked Sendable {
    private let origin: ConnectionEnd
    private let deliversLate: Bool
    private let stage: ClusterStage
    private(set) var current: SimulatedConnection?

    init(of origin: ConnectionEnd = .client, deliversLate: Bool = true, on stage: ClusterStage) {
        self.origin = origin
        self.deliversLate = deliversLate
        self.stage = stage
    }

    /// An open connection to the address.
    func connection(to address: PeerAddress) -> SimulatedConnection {
        if let current, current.isOpen, current.address == address { return current }
        current?.close()
        let fresh = SimulatedConnection(
            from: origin, to: address, deliversLate: deliversLate, on: stage)
        current = fresh
        return fresh
    }
}
