import LogEngine
import LogTier
import StorageSimulation
import Syscalls
import Testing

@Suite struct WalLocationsTests {
    private let places = WalLocations()
    private let disk = SimulatedDisk(seed: 1)
    private let start = Instant(nanoseconds: 0)

    private func slice(_ file: any DiskFile, _ range: Range<Int>) -> FileSlice {
        FileSlice(file: file, offset: range.lowerBound, count: range.count)
    }

    @Test func `a slice is found in several objects, but only whole and while they are new`() throws
    {
        let (one, other) = (try disk.open("one", .create), try disk.open("other", .create))
        let bytes = [UInt8](repeating: 1, count: 100)
        places.add(bytes, as: "unwanted", endingWith: [slice(one, 0..<10)], at: start)
        places.noteRelay(at: start)
        places.add(
            bytes, as: "a", endingWith: [slice(one, 10..<40), slice(other, 0..<50)], at: start)
        places.add(bytes, as: "b", endingWith: [slice(one, 40..<60)], at: start)
        let found = try #require(places.find(slice(one, 15..<50), at: start))
        #expect(found.map(\.object.key) == ["a", "b"])
        #expect(found.map(\.range) == [25..<50, 80..<90])
        #expect(places.find(slice(one, 5..<20), at: start) == nil)
        #expect(places.find(slice(one, 50..<61), at: start) == nil)
        places.expire(at: start.advanced(byMilliseconds: 11_000))
        #expect(places.find(slice(one, 15..<50), at: start) == nil)
    }
}
