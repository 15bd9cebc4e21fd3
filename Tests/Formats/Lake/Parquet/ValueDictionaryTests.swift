import Bytes
import Testing

@testable import Parquet

@Suite struct ValueDictionaryTests {
    @Test(arguments: [
        (distinct: 1, count: 1, isMade: false), (distinct: 1, count: 9, isMade: true),
        (distinct: 3000, count: 9000, isMade: true), (distinct: 4096, count: 20000, isMade: false),
    ])
    func `values that repeat early get a dictionary`(distinct: Int, count: Int, isMade: Bool) {
        var buffer = ByteBuffer()
        for index in 0..<count { buffer.append(Int64(index % distinct)) }
        let dictionary = ValueDictionary(PlainValues(buffer.bytes, width: 8), count: count)
        let expected: [UInt16]? = isMade ? (0..<count).map { UInt16($0 % distinct) } : nil
        #expect(dictionary?.indices == expected)
    }

    @Test(arguments: 0..<9) func `one other value among equal ones is kept`(place: Int) {
        let expected: [UInt16] = (0..<9).map { ($0 == place) == (place == 0) ? 0 : 1 }
        var buffer = ByteBuffer()
        for value in expected { buffer.append(Int32(value)) }
        let dictionary = ValueDictionary(PlainValues(buffer.bytes, width: 4), count: 9)
        #expect(dictionary?.indices == expected)
    }
}
