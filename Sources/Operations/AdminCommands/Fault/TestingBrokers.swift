import Commands
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Syscalls

/// The brokers of a cluster that runs with `--testing`; each keeps its own faults in memory.
///
/// Tests kill and pause brokers, so one that does not answer is left out.
struct TestingBrokers {
    typealias Fault = ControlFaultsResponse.Faults

    let client: KafkaClient
    /// In the order of their ids.
    private let brokers: [(id: Int32, probe: NodeProbe)]

    /// `lack` says what a broker without the flag does not do.
    init(_ options: ClientOptions, for lack: String = "has no faults") throws {
        client = try options.client()
        brokers = try client.answeringBrokers()
        if let other = brokers.first(where: { !$0.probe.isTesting }) {
            throw Failure(
                "broker \(other.id) \(lack), because it was started without --testing",
                advice: "Start a broker for tests with `strom serve --testing`.")
        }
    }

    /// Nil for a cluster that is not for tests.
    init?(ifTesting client: KafkaClient) throws {
        guard try client.connection().offers(ControlFaultsRequest.self) else { return nil }
        self.client = client
        brokers = try client.answeringBrokers()
    }

    /// Waits until all brokers know what was changed before, so that a test's next step meets it everywhere.
    ///
    /// That is only an aid, so a user who may not ask for it gets no error.
    static func awaitMetadata(_ client: KafkaClient) {
        guard let testing = try? TestingBrokers(ifTesting: client) else { return }
        for broker in testing.brokers {
            _ = try? testing.ask(broker.probe, to: .catchUp, ControlFaultsRequest())
        }
    }

    /// The partitions that consumers have fetched, once for each connection, and the brokers' time.
    ///
    /// Nil for a user who may not ask.
    func readers() throws -> (all: [ControlFaultsResponse.Readers], nowMs: Int64)? {
        do {
            let answers: [ControlFaultsResponse] = try brokers.map {
                try ask($0.probe, to: .listReaders, ControlFaultsRequest())
            }
            return (answers.flatMap(\.readers), answers.map(\.nowMs).max() ?? 0)
        } catch ClientError.refused(let code, _, _) where code.deniedResource != nil {
            return nil
        }
    }

    func compact(_ topic: String) throws {
        for broker in brokers { _ = try ask(broker.probe, to: .compact, .init(topic: topic)) }
    }

    func isCompacting(_ topic: String) throws -> Bool {
        try brokers.contains { try ask($0.probe, to: .list, .init(topic: topic)).isCompacting }
    }

    /// Adds a fault to one broker, or to all for nil, and returns its id; a dry run only checks it.
    ///
    /// The first broker gives out the ids, so that commands which run at the same time get different ones.
    func add(_ fault: ControlFaultsRequest, to broker: Int32?, isDryRun: Bool) throws -> Int32? {
        let chosen: [NodeProbe] = brokers.filter { broker == nil || $0.id == broker }.map(\.probe)
        if let broker, chosen.isEmpty {
            throw Failure("broker \(broker) is not in the cluster, or does not answer")
        }
        var request: ControlFaultsRequest = fault
        request.brokers = broker == nil ? brokers.map(\.id) : []
        let lastIDs: [Int32] = try brokers.map { try ask($0.probe, to: .list, fault).lastId }
        request.id = Int32(clamping: Int(lastIDs.max() ?? 0) + 1)
        request.id = try ask(brokers[0].probe, to: isDryRun ? .check : .reserve, request).lastId
        guard !isDryRun else { return nil }
        for probe in chosen { _ = try ask(probe, to: .add, request) }
        return request.id
    }

    /// One fault, or all for nil, with the sums of the brokers' counts.
    func faults(_ id: Int32? = nil, clearing: Bool = false) throws -> [Fault] {
        let request: ControlFaultsRequest = .init(id: id ?? -1)
        var sums: [Int32: Fault] = [:]
        var lost: [ClientError] = []
        for broker in brokers {
            do {
                for var fault in try ask(broker.probe, to: clearing ? .clear : .list, request)
                    .faults
                where id == nil || fault.id == id {
                    fault.hits += sums[fault.id]?.hits ?? 0
                    fault.held += sums[fault.id]?.held ?? 0
                    sums[fault.id] = fault
                }
            } catch let error as ClientError where !error.isAnswer {
                lost.append(error)
            }
        }
        if lost.count == brokers.count { throw lost[0] }
        return sums.values.sorted { $0.id < $1.id }
    }

    private func ask(_ broker: NodeProbe, to action: FaultAction, _ request: ControlFaultsRequest)
        throws -> ControlFaultsResponse
    {
        var request: ControlFaultsRequest = request
        request.action = action.rawValue
        let response: ControlFaultsResponse = try broker.ask(request)
        if response.errorCode == ErrorCode.invalidRequest.rawValue, let why = response.errorMessage
        {
            throw Failure(why, exitCode: ExitStatus.usage)
        }
        // The client does not know of a probe's requests, and would name the permission of its own last one.
        let denial: String? = ApiKey.controlFaults.denial(ErrorCode(rawValue: response.errorCode))
        try client.check(response.errorCode, "faults", denial ?? response.errorMessage)
        return response
    }
}
