import ClusterShares
import KafkaProtocol
import LogEngine
import Syscalls
import Testing

@testable import Queues

extension EpochHistory {
    init(starts: [Int32: Int64]) {
        self.init()
        for (epoch, start) in starts.sorted(by: { $0.key < $1.key }) {
            assign(LeaderEpoch(rawValue: epoch), at: Offset(rawValue: start))
        }
    }
}

@Suite struct SharePartitionStateTests {
    private let now = Instant.now()

    private func read(
        _ stored: ShareState, into state: inout SharePartitionState,
        epochs: EpochHistory = EpochHistory()
    ) throws {
        let call = state.beginCall(now: now)
        try #require(call == .read(check: state.checks.wanted))
        state.end(try #require(call), with: .none, now: now)
        state.take(stored, check: state.checks.wanted, logEnd: 100, epochs: epochs)
    }

    /// One without dead letters that has delivered the offsets 10 to 19.
    private func withDelivery() throws -> SharePartitionState {
        var state = SharePartitionState(DeliveryRules())
        try read(ShareState(stateEpoch: 3, startOffset: 10), into: &state)
        let demand = Demand(
            owner: LockOwner(number: 1), maxRecords: 10, batchSize: 10, isExact: false)
        _ = state.inFlight?.acquire([10..<20], readFor: 10..<20, demand, now: now)
        return state
    }

    /// Returns the revision that the response waits for.
    private func say(
        _ kind: RecordVerdict.Kind, _ offset: Int64, to state: inout SharePartitionState
    ) throws -> Int {
        let revision = try state.inFlight?.acknowledge(
            [RecordVerdict(kind, offset..<offset + 1)], by: LockOwner(number: 1), now: now)
        return try #require(revision)
    }

    private func write(_ state: inout SharePartitionState) throws {
        let call = state.beginCall(now: now)
        state.end(try #require(call), with: .none, now: now)
    }

    /// The same after offset 12 was rejected, and the group has turned out to have dead letters.
    private func withRejection() throws -> SharePartitionState {
        var state = try withDelivery()
        _ = try say(.reject, 12, to: &state)
        _ = state.beginConfirmation()
        state.endConfirmation(with: DeliveryRules(hasDeadLetters: true), now: now)
        return state
    }

    @Test func `only a rejection waits for the confirmation of the settings`() throws {
        var state = try withDelivery()
        let rejection = try say(.reject, 12, to: &state)
        _ = state.beginConfirmation()
        let acceptance = try say(.accept, 13, to: &state)
        let later = try say(.reject, 14, to: &state)
        try write(&state)
        #expect([rejection, acceptance, later].map(state.hasStored) == [false, true, false])
        state.endConfirmation(with: DeliveryRules(), now: now)
        #expect(!state.hasStored(rejection))
        try write(&state)
        #expect([rejection, later].map(state.hasStored) == [true, false])
    }

    @Test func `the start of a new group is stored at once`() throws {
        var state = SharePartitionState(DeliveryRules())
        try read(ShareState(), into: &state)
        state.begin(at: 70)
        #expect(
            state.beginCall(now: now)
                == .write(ShareState(startOffset: 70, deliveryCompleteCount: 0), revision: 1))
    }

    @Test func `a write is repeated until it succeeds, and only then a dead letter is due`() throws
    {
        var state = try withRejection()
        let first = state.beginCall(now: now)
        let write = try #require(first)
        #expect(state.beginCall(now: now) == nil)
        state.end(write, with: .coordinatorNotAvailable, now: now)
        #expect(state.deadLetters.isEmpty)
        #expect(state.beginCall(now: now.advanced(byMilliseconds: 200)) == write)
        state.end(write, with: .none, now: now)
        #expect(state.deadLetters.map(\.offsets) == [12..<13])
        #expect(state.callFailure == nil)
    }

    @Test func `after a long silence it reads before it writes`() throws {
        var state = try withRejection()
        #expect(state.beginCall(now: now.advanced(byMilliseconds: 30_000)) == .read(check: 2))
    }

    @Test(arguments: [(3, 10, false), (4, 10, true), (3, -1, true)] as [(Int32, Int64, Bool)])
    func `it ends if the group was reset or created again`(epoch: Int32, start: Int64, ends: Bool)
        throws
    {
        var state = SharePartitionState(DeliveryRules())
        try read(ShareState(stateEpoch: 3, startOffset: 10), into: &state)
        _ = state.askForCheck()
        try read(ShareState(stateEpoch: epoch, startOffset: start), into: &state)
        #expect((state.failure != nil) == ends)
    }

    @Test func `a group that is ahead of the log goes back to its end`() throws {
        var state = SharePartitionState(DeliveryRules())
        try read(ShareState(stateEpoch: 3, startOffset: 101), into: &state)
        #expect(state.beginCall(now: now) == .rewind(stateEpoch: 3, to: 100))
    }

    @Test func `a state without epochs gets them at once`() throws {
        var state = SharePartitionState(DeliveryRules())
        var expected = ShareState(stateEpoch: 3, startOffset: 50, deliveryCompleteCount: 0)
        let epochs = EpochHistory(starts: [0: 0, 2: 80])
        try read(expected, into: &state, epochs: epochs)
        expected.epochs = epochs
        #expect(state.beginCall(now: now) == .write(expected, revision: 1))
    }

    @Test func `writes have the newest epochs of the log until one has succeeded`() throws {
        var state = SharePartitionState(DeliveryRules())
        let starts = Dictionary(uniqueKeysWithValues: (0..<40).map { (Int32($0), Int64($0)) })
        try read(ShareState(), into: &state, epochs: EpochHistory(starts: starts))
        state.begin(at: 70)
        var told: [EpochHistory] = []
        for (second, code) in [ErrorCode.coordinatorNotAvailable, .none, .none].enumerated() {
            let time = now.advanced(byMilliseconds: Int64(second) * 1000)
            state.inFlight?.touch()
            guard let call = state.beginCall(now: time), case .write(let changes, _) = call
            else { break }
            told.append(changes.epochs)
            state.end(call, with: code, now: time)
        }
        let newest = EpochHistory(starts: starts.filter { $0.key >= 8 })
        #expect(told == [newest, newest, EpochHistory()])
    }
}
