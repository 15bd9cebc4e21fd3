import Bytes
import Configuration
import ObjectStorage
import StorageSimulation
import Testing

@testable import LakeService

@Suite struct LakeStoreTests {
    private func store(own: String?, tier: String?) throws -> LakeStore? {
        var configuration = BrokerConfiguration()
        configuration.lake.store = try own.map { try TierConfiguration($0) }
        configuration.tier = try tier.map { try TierConfiguration($0) }
        return LakeStore(configuration, own: SimulatedStore(), tier: SimulatedStore())
    }

    @Test func `tables lie in their own store, or else in a folder of the tier`() throws {
        let urls = try [
            store(own: "gs://own/a/", tier: "s3://tier"), store(own: nil, tier: "s3://tier"),
            store(own: nil, tier: "file:///a/b/"), store(own: nil, tier: nil),
        ].map { $0?.url }
        #expect(urls == ["gs://own/a", "s3://tier/lake", "file:///a/b/lake", nil])
    }

    @Test(arguments: ["t", ".t", String(repeating: "t", count: 249)])
    func `every topic has a folder that a store accepts`(topic: String) throws {
        let store = try #require(try store(own: "s3://own", tier: nil))
        let prefix = try store.prefix(at: store.location(of: topic, Uuid(high: 1, low: 2)))
        #expect(ObjectKey.isValid(prefix + "file"))
    }

    @Test(arguments: ["s3://new/t-1", "s3://owner/t-1", "s3://own/lake/t-1", "s3://own/"])
    func `a table of another store is not touched`(location: String) throws {
        let store = try #require(try store(own: "s3://own", tier: nil))
        #expect(throws: LakeError.self) { try store.prefix(at: location) }
    }
}
