import Testing

@testable import HttpApi

@Suite struct QueryParametersTests {
    @Test func `a parameter is read as its type, or refused with what is expected`() {
        typealias Read = (QueryParameters) throws -> Any?
        let integer: Read = { try $0.integer("p", in: 1...10) }
        let flag: Read = { try $0.flag("p") }
        let word: Read = { try $0.word("p", of: ["forward", "backward"]) }
        let noInteger = "400 the parameter p must be a whole number from 1 to 10"
        let cases: [(Read, String?, String)] = [
            (integer, nil, "nil"), (integer, "1", "1"), (integer, "10", "10"),
            (integer, "0", noInteger), (integer, "11", noInteger), (integer, "", noInteger),
            (integer, "1.0", noInteger), (integer, "99999999999999999999", noInteger),
            (flag, nil, "false"), (flag, "", "true"), (flag, "TRUE", "true"),
            (flag, "false", "false"),
            (flag, "0", "400 the parameter p must be true or false"),
            (word, nil, "forward"), (word, "Backward", "backward"),
            (word, "", "400 the parameter p must be one of forward, backward"),
        ]
        for (read, value, expected) in cases {
            let query = QueryParameters(value.map { [("p", $0)] } ?? [])
            #expect(outcome { try read(query) } == expected, "\(value ?? "missing")")
        }
    }
}
