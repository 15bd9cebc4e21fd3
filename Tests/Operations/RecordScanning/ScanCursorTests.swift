import Bytes
import KafkaClient
import KafkaProtocol
import RecordText
import Testing

@testable import RecordScanning

struct ScanCursorTests {
    @Test func `a late partition counts back from the time of the first page`() {
        let cursor = ScanCursor(at: .beforeEnd(5), topic: Uuid(high: 1, low: 2), partitionCount: 1)
        #expect(cursor.origin(isLate: false) == (.beforeEnd(5), 0))
        #expect(cursor.origin(isLate: true).back == 5)
    }

    @Test(arguments: [[], [0, 0, 4, -1, 4, 4]] as [[Int32]])
    func `a cursor is read back, and no part of it is one`(epochs: [Int32]) {
        var cursor = ScanCursor(at: .beforeEnd(5), topic: Uuid(high: 1, low: 2), partitionCount: 0)
        cursor.offsets = [7, -1, .max, 0, 0, 0].map(Offset.init)
        cursor.versions = epochs.map { LogVersion(epoch: LeaderEpoch(rawValue: $0), lossCount: 1) }
        let text = cursor.text
        // Older brokers read only the first format.
        #expect(text.hasPrefix(epochs.isEmpty ? "AQ" : "Ag"))
        #expect(ScanCursor(text) == cursor)
        #expect(text.indices.allSatisfy { ScanCursor(String(text[..<$0])) == nil })
    }
}
