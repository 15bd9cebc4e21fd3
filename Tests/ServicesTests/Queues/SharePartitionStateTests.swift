import ClusterShares
import KafkaProtocol
import Syscalls
import Testing

@testable import Queues

@Suite struct SharePartitionStateTests {
    private let now = Instant.now()

    private func read(_ stored: ShareState, into state: inout SharePartitionState) throws {
        let call = state.beginCall(now: now)
        try #require(call == .read(check: state.checks.wanted))
        state.end(try #require(call), with: .none, now: now)
        state.take(stored, check: state.checks.wanted, logEnd: 100)
    }

    /// One that has delivered the offsets 10 to 19, of which 12 is rejected.
    private func withRejection() throws -> SharePartitionState {
        var state = SharePartitionState(DeliveryRules(hasDeadLetters: true))
        try read(ShareState(stateEpoch: 3, startOffset: 10), into: &state)
        let demand = Demand(
            owner: LockOwner(number: 1), maxRecords: 10, batchSize: 10, isExact: false)
        _ = state.inFlight?.acquire([10..<20], readFor: 10..<20, demand, now: now)
        try state.inFlight?.acknowledge(
            [RecordVerdict(.reject, 12..<13)], by: demand.owner, now: now)
        return state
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
        #expect(state.trouble == nil)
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
}
