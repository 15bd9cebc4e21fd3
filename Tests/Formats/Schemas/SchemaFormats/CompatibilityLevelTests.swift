import SchemaCore
import SchemaFormats
import Testing

struct CompatibilityLevelTests {
    private static let levels: [(CompatibilityLevel, [String])] = [
        (.unchecked, []), (.backward, ["c b"]), (.forward, ["b c"]), (.full, ["c b", "b c"]),
        (.backwardTransitive, ["c a", "c b"]), (.forwardTransitive, ["a c", "b c"]),
        (.fullTransitive, ["c a", "a c", "c b", "b c"]),
    ]

    @Test(arguments: levels)
    func `a level says who must read whom`(level: CompatibilityLevel, pairs: [String]) throws {
        let old = try SchemaType.json.parse("{}", references: [])
        let new = try SchemaType.protobuf.parse("message A {}", references: [])
        let reasons = try level.incompatibilities(of: ("c", new), after: [("a", old), ("b", old)])
        #expect(
            reasons.map { $0.prefix(15).replacing(" cannot read", with: "") }
                == pairs.map { $0[...] })
    }

    @Test(arguments: [CompatibilityLevel.backward, .forward, .full])
    func `a decimal may get wider at each level, but keeps its scale`(level: CompatibilityLevel)
        throws
    {
        func decimal(_ precision: Int, _ scale: Int) throws -> (String, any Schema) {
            let text =
                #"{"type":"bytes","logicalType":"decimal","precision":\#(precision),"scale":\#(scale)}"#
            return ("", try SchemaType.avro.parse(text, references: []))
        }
        let taken = try [decimal(12, 2), decimal(12, 3), decimal(8, 2)].map {
            try level.incompatibilities(of: $0, after: [decimal(10, 2)]).isEmpty
        }
        #expect(taken == [true, false, level == .forward])
    }
}
