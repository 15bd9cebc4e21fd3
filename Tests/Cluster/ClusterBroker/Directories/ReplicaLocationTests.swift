import Bytes
import Testing

@testable import ClusterBroker
@testable import ClusterMetadata

@Suite struct ReplicaLocationTests {
    private let id = Uuid(high: 1, low: 1)

    private func place(
        found: [Int] = [], known: Int? = nil, _ assigned: Uuid? = nil, hasUnusable: Bool = false
    ) -> ReplicaLocation {
        ReplicaLocation(
            ReplicaLocation.Evidence(
                found: found, assigned: assigned ?? id, known: known, hasUnusable: hasUnusable))
    }

    @Test func `a replica is where its log is`() {
        #expect(place(found: [1], known: 0) == .directory(1))
        #expect(place(found: [1], hasUnusable: true) == .directory(1))
    }

    @Test func `without a log it is where the metadata says, or anywhere`() {
        #expect(place(known: 1) == .directory(1))
        #expect(place(.unassignedDirectory) == .anywhere)
        #expect(place(.lostDirectory, hasUnusable: true) == .anywhere)
    }

    @Test func `records in a missing directory are lost only if all directories can be used`() {
        #expect(place() == .nowhere(.lostRecords))
        #expect(place(hasUnusable: true) == .nowhere(.unusableDirectory))
        #expect(place(.unassignedDirectory, hasUnusable: true) == .nowhere(.unusableDirectory))
    }

    @Test func `of several logs the metadata names the one that counts`() {
        #expect(place(found: [0, 1], known: 1) == .directory(1))
        #expect(place(found: [0, 1]) == .nowhere(.severalLogs))
        #expect(place(found: [0, 1], known: 2) == .nowhere(.severalLogs))
    }

    @Test func `a replica that counts as lost takes one of its logs`() {
        #expect(place(found: [0, 1], .lostDirectory) == .directory(0))
        #expect(place(found: [0, 1], known: 1, .lostDirectory) == .directory(1))
    }
}
