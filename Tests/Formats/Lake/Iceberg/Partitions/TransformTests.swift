import Configuration
import Parquet
import Testing

@testable import Iceberg

struct TransformTests {
    private static func text(_ text: String) -> Bound { .bytes(Array(text.utf8)) }

    @Test func `hashes are the examples of the specification`() {
        let cases: [(Bound, ColumnType, Int32)] = [
            (.integer(34), .int, 2_017_239_379), (.integer(34), .long, 2_017_239_379),
            (.integer(1420), .decimal(precision: 9, scale: 2), -500_754_589),
            (.integer(17486), .date, -653_330_422),
            (.integer(1_510_871_468_000_000), .timestamp, -2_047_944_441),
            (Self.text("iceberg"), .string, 1_210_000_089),
            (.bytes([0, 1, 2, 3]), .binary, -188_683_207),
        ]
        for (value, type, hash) in cases {
            #expect(Int32(bitPattern: Murmur3.hash(value, of: type)) == hash)
        }
    }

    @Test func `values round down, also before 1970 and below zero`() {
        let cases: [(PartitionTerm.Transform, ColumnType, Bound, Bound)] = [
            (.hour, .timestamptz, .integer(-1), .integer(-1)),
            (.hour, .timestamptz, .integer(3_600_000_000), .integer(1)),
            (.day, .timestamp, .integer(-1), .integer(-1)),
            (.day, .date, .integer(17486), .integer(17486)),
            (.month, .date, .integer(-1), .integer(-1)),
            (.month, .date, .integer(17486), .integer(574)),
            (.year, .timestamptz, .integer(Int128(Int64.min)), .integer(-292_278)),
            (.truncate(10), .int, .integer(-1), .integer(-10)),
            (.truncate(10), .int, .integer(Int128(Int32.min)), .integer(2_147_483_646)),
            (.truncate(50), .decimal(precision: 9, scale: 2), .integer(1065), .integer(1050)),
            (.truncate(2), .string, Self.text("äöü"), Self.text("äö")),
            (.truncate(3), .binary, Self.text("äöü"), .bytes([0xc3, 0xa4, 0xc3])),
            (.bucket(16), .date, .integer(17486), .integer(10)),
        ]
        for (transform, type, value, result) in cases {
            #expect(transform.apply(to: value, of: type) == result, "\(transform) of \(value)")
        }
    }
}
