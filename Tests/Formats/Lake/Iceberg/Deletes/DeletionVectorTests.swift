import Iceberg
import Testing

struct DeletionVectorTests {
    private func vector(_ positions: [Int]) -> DeletionVector {
        positions.reduce(into: DeletionVector()) { $0.insert($1) }
    }

    @Test(arguments: [1, 4096, 4097, 70_000])
    func `lists and bitmaps are read as they were written`(count: Int) {
        let written = vector(Array(0..<count) + [0, 300_000])
        #expect(written.count == count + 1)
        #expect(written.first(from: count) == 300_000)
        #expect(DeletionVector(deltaFile: written.deltaFile, rowCount: 300_001) == written)
        #expect(DeletionVector(deltaFile: written.deltaFile, rowCount: 300_000) == nil)
    }

    @Test func `a file that is cut or changed is refused`() {
        let whole = vector([3, 64, 70_000]).deltaFile
        for index in whole.indices {
            var changed = whole
            changed[index] ^= 0x80
            #expect(DeletionVector(deltaFile: changed, rowCount: 100_000) == nil)
            #expect(DeletionVector(deltaFile: Array(whole[..<index]), rowCount: 100_000) == nil)
        }
    }
}
