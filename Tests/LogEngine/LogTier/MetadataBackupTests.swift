import Bytes
import LogTier
import StorageSimulation
import Testing

struct MetadataBackupTests {
    private let store = SimulatedStore()
    private var catalog: MetadataBackup { MetadataBackup(of: "c", in: store) }

    /// Writes a page of `size` bytes.
    private func write(_ page: String, _ version: [Int64], size: Int) throws {
        let bytes = [UInt8](repeating: 0, count: size)
        try catalog.write(
            page, version: version, as: Uuid(high: 1, low: UInt64(size)), unsafe bytes.span.bytes)
    }

    @Test func `the highest version counts, whenever it was written, and two are kept (TI2)`()
        throws
    {
        try write("p-1", [10, 1], size: 1)
        try write("p-1", [9, 500], size: 2)
        try write("p-1", [9, 400], size: 3)
        try write("p-10", [1, 1], size: 4)
        #expect(try catalog.read("p-") { $0.byteCount }.contents.sorted() == [1, 4])
        #expect(store.objects.count == 3)
        #expect(try MetadataBackup.clusters(in: store).map(\.name) == ["c"])
    }

    @Test func `a damaged version is reported, and the one before it is read`() throws {
        try write("p", [1], size: 1)
        try write("p", [2], size: 2)
        let newest = try #require(store.objects.keys.max())
        store.objects[newest]?[9] = 1
        let pages = try catalog.read("p") { $0.byteCount }
        #expect(pages.contents == [1])
        #expect(pages.damaged == [newest])
    }
}
