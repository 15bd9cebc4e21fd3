import Testing

@testable import Administration

struct ByteCountTests {
    @Test(arguments: [
        (0, "0 B"), (1023, "1023 B"), (1024, "1 KiB"), (1536, "1.5 KiB"), (1_048_575, "1 MiB"),
        (5_368_709_120, "5 GiB"), (1_234_567_890_123, "1.1 TiB"), (Int64.max, "8192 PiB"),
    ])
    func `a number of bytes has a unit`(count: Int64, text: String) {
        #expect(ByteCount.text(count) == text)
    }

    @Test(arguments: [
        ("512", 512), ("500KB", 500_000), ("50MB", 50_000_000), ("1.5 GiB", 1_610_612_736),
        ("64k", 64_000), ("3 mib", 3_145_728), ("7B", 7), ("MB", nil), ("-1MB", nil),
        ("1 XB", nil), ("1MBit", nil), ("", nil),
    ])
    func `a size is read with its unit`(text: String, count: Int64?) {
        #expect(ByteCount.read(text) == count)
    }
}
