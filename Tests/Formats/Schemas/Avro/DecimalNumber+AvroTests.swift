import Testing

@Suite struct DecimalNumberAvroTests {
    private static let money = "{'type':'bytes','logicalType':'decimal','precision':4,'scale':2}"
    private static let fixed =
        "{'type':'fixed','name':'F','size':10,'logicalType':'decimal','precision':23,'scale':1}"
    private static let big = "{'type':'bytes','logicalType':'big-decimal'}"
    private static let values: [(schema: String, payload: String, text: String)] = [
        (money, "0200", "0.00"), (money, "02ff", "-0.01"), (money, "040080", "1.28"),
        (money, "0280", "-1.28"),
        (money, "042710", "'0x2710'"), (money, "00", "'0x'"),
        (fixed, "ffff0000000000000000", "-1844674407370955161.6"),
        (big, "06026e04", "1.10"), (big, "06020105", "1e3"), (big, "0802019003", "1e-200"),
        (big, "0202", "'0x02'"),
    ]

    @Test(arguments: values)
    func `a decimal keeps all its digits`(schema: String, payload: String, text: String) throws {
        let example = try AvroExample(schema)
        #expect([example.decode(payload), example.encode(text)] == [text, payload])
    }

    @Test(arguments: [
        ("1", "1.00"), ("'1.5'", "1.50"), ("12300e-4", "1.23"), ("-0e999999999", "0.00"),
    ])
    func `a number is brought to the scale`(given: String, printed: String) throws {
        #expect(try AvroExample(Self.money).echo(given) == printed)
    }

    @Test(arguments: ["100", "0.001", "1e999999999999", "1e-999999999999", "'1x'", "true"])
    func `no digit is rounded away`(given: String) throws {
        let reason = "expected a decimal of at most 2 digits before the point and 2 behind it"
        #expect(try AvroExample(Self.money).encode(given).hasPrefix(reason))
    }

    @Test func `a number has up to 1,000 digits, and longer ones stay bytes`() throws {
        let example = try AvroExample("{'type':'bytes','logicalType':'decimal','precision':5000}")
        let texts = [
            "-" + String(repeating: "9", count: 1_000),
            "'0x\(String(repeating: "7f", count: 500))'",
        ]
        #expect(texts.map(example.echo) == texts)
    }
}
