import Filtering
import Testing

struct MaskPathsTests {
    @Test(arguments: [
        ("pay.shop.Card", "pay.number", "id"), ("pay.*.Card.*", "paid.number", "id"),
        ("pay.shop", "pay.number", "id"),
        ("pay.shop.Card.number", "paid.number", "pay.kind"), ("all.*.Card", "all.x.number", "id"),
        ("other.card", "other.card", "other.id"),
    ])
    func `a mask covers a field without its branch and under its other name`(
        mask: String, hidden: String, open: String
    ) throws {
        func path(_ text: String) -> [String] {
            ["value"] + text.split(separator: ".").map(String.init)
        }
        var paths = try #require(MaskPaths([path(mask)], of: .value))
        paths.learn(synonyms: [["pay", "paid"], ["*", "forged"]])
        paths.learn(branches: [
            .init("shop.Card", field: "paid", maps: 0), .init("Card", field: "all", maps: 1),
        ])
        #expect([hidden, open].map { paths.mayHide(path($0)) } == [true, false])
    }
}
