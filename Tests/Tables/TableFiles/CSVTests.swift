import Testing

@testable import TableFiles

struct CSVTests {
    @Test(arguments: [
        ["a", "b"], ["a,b", "c"], ["say \"hello\"", ""], ["", "", ""], ["ä", "\"", "x"],
    ])
    func `fields come back as they were written`(fields: [String]) {
        #expect(CSV.fields(of: CSV.line(fields), separator: ",") == fields)
    }

    @Test func `spreadsheets have other separators, and people add blanks`() {
        #expect(CSV.fields(of: "a; \"b;c\" ;1", separator: ";") == ["a", "b;c", "1"])
    }
}
