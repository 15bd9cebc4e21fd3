internal import ClusterPeers
internal import KafkaMessages
internal import StorageSimulation
internal import Syscalls

/// The connections of a simulated node to the others, and its timer.
///
/// Production code holds it, and calls it in the world's one thread.
final class SimulatedPeers: PeerNetwork, @unchecked Sendable {
    private let origin: ConnectionEnd
    private let clusterID: String
    private let disks: [SimulatedDisk]
    private let stage: ClusterStage
    private let timer: @Sendable () -> Void
    private var lines: [ConnectionKey: ConnectionSlot] = [:]
    private var wakeTime: Instant?
    private var isStopped = false

    init(
        node: Int, life: Int, clusterID: String, disks: [SimulatedDisk], stage: ClusterStage,
        timer: @escaping @Sendable () -> Void
    ) {
        origin = .machine(node, process: life)
        self.clusterID = clusterID
        self.disks = disks
        self.stage = stage
        self.timer = timer
    }

    func send<Request: RequestMessage>(
        _ request: Request, over line: ConnectionKey, to addresses: [PeerAddress], timeoutMs: Int64,
        minimumVersion: Int16,
        _ completion: @escaping @Sendable (Result<PeerReply<Request.Response>, PeerFailure>) -> Void
    ) {
        guard !disks.contains(where: \.isDown) else { return }
        let address = addresses.first { stage.listener(at: $0) != nil } ?? addresses.first
        guard let address, !isStopped else {
            return stage.add(origin.event { _ in completion(.failure(.disconnected)) }, after: 10)
        }
        let slot = lines[line] ?? ConnectionSlot(of: origin, on: stage)
        lines[line] = slot
        if line.purpose.isExclusive, slot.current?.isAwaitingReply == true { slot.current?.close() }
        let connection = slot.connection(to: address)
        connection.check = PeerCheck(of: line.end, clusterID: clusterID)
        if line.purpose == .quorum, request is FetchRequest {
            return connection.send(EncodedRequest(request) { $0 }, timeoutMs: timeoutMs) {
                [stage, origin] result in
                let machine: Int = origin.machine ?? -1
                let delayMs: Int64 = stage.state.withLock { $0.metadataDelaysMs[machine] ?? 0 }
                guard delayMs > 0 else { return completion(result) }
                stage.add(origin.event { _ in completion(result) }, after: delayMs * 1_000)
            }
        }
        if [.markers, .verification].contains(line.purpose), let races = stage.races {
            let encoded = EncodedRequest(request) { $0 }
            return stage.race(races, from: origin, to: address, completion) { other, done in
                (other ?? connection).send(encoded, timeoutMs: timeoutMs, done)
            }
        }
        guard let relayed = request as? RelayRequest else {
            return connection.send(EncodedRequest(request) { $0 }, timeoutMs: timeoutMs, completion)
        }
        connection.isOfRelay = true
        stage.relays?.passes(relayed.frame)
        connection.send(EncodedRequest(request) { $0 }, timeoutMs: timeoutMs) { [stage] result in
            if let response = (try? result.get())?.response as? RelayResponse {
                stage.relays?.passes(response.frame)
            }
            completion(result)
        }
    }

    func close(_ key: ConnectionKey) { lines.removeValue(forKey: key)?.current?.close() }

    func wake(at time: Instant?) {
        guard let time, time < wakeTime ?? .distantFuture, !isStopped else { return }
        wakeTime = time
        let alarm = origin.event { [self] _ in
            guard wakeTime == time else { return }
            wakeTime = nil
            timer()
        }
        stage.add(alarm, at: time)
    }

    func stop() {
        wakeTime = nil
        isStopped = true
        for slot in lines.values { slot.current?.close() }
    }
}
