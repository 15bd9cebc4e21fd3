import ObjectStorage
import Testing

@testable import HttpFixtures

@Suite struct RecheckingStoreTests {
    /// A bucket with the object `a`, whose gateway answers these requests with its own 404.
    private func store(denying numbers: ClosedRange<Int>) throws -> RecheckingStore {
        let bucket = try ScriptedBucket { _, number in
            numbers.contains(number) ? .refused(.text(404, "404 page not found")) : .served
        }
        let store = RecheckingStore(try bucket.store())
        try store.put("a", [1, 2])
        return store
    }

    @Test func `one wrong 404 does not lose an object`() throws {
        #expect(try store(denying: 1...1).read("a", in: 0..<2) == [1, 2])
        #expect(try store(denying: 1...1).size(of: "a") == 2)
    }

    @Test func `a gateway that denies everything makes the store unavailable`() throws {
        #expect(throws: ObjectStoreError.unavailable("the server answers a list with 404")) {
            try store(denying: 1...9).read("a", in: 0..<2)
        }
    }

    @Test func `an object that the list lacks too is lost`() throws {
        #expect(try !store(denying: 9...9).has("b"))
    }
}
