import Testing

@testable import Commands

struct TableTests {
    @Test func `columns are as wide as they need`() {
        var table = Table("A", "LONG", "C")
        table.add("1", "2", "")
        table.add("1234", "2", "3")
        #expect(table.lines == ["A     LONG  C", "1     2", "1234  2     3"])
    }

    @Test func `a Japanese character takes two columns`() {
        var table = Table("TOWN", "N")
        table.add("東京都", "1")
        table.add("Ko\u{308}ln", "2")
        #expect(table.lines == ["TOWN    N", "東京都  1", "Ko\u{308}ln    2"])
    }

    @Test func `a name stays in its cell`() {
        var table = Table("GROUP", "STATE")
        table.add("a\nb\t\u{1b}", "Empty")
        #expect(table.lines == ["GROUP           STATE", "a\\x0ab\\x09\\x1b  Empty"])
    }
}
