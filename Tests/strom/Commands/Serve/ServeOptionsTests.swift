import Commands
import Testing

@testable import strom

struct ServeOptionsTests {
    @Test func `plain flags are read without the machinery of the command line`() {
        let options = ServeOptions([
            "--data-dir", "/d", "--port=0", "--host", "::1", "--override", "a=b=c",
            "--override=d=", "--log-format", "json", "--log-level", "debug", "--config", "f",
            "--default", "log.dir=/e",
        ])
        #expect(options?.dataDirectory == "/d")
        #expect(options?.port == 0)
        #expect(options?.host == "::1")
        #expect(options?.configFile == "f")
        #expect(options?.overrides.map(\.key) == ["a", "d"])
        #expect(options?.overrides.map(\.value) == ["b=c", ""])
        #expect(options?.defaults.map(\.key) == ["log.dir"])
        #expect(options?.logFormat == "json")
        #expect(options?.logLevel == "debug")
    }

    @Test(arguments: [
        ["--help"], ["--port"], ["--port", "x"], ["--override", "a"], ["x"],
        ["--log-format", "xml"],
        ["--log-level", "loud"], ["--nonsense", "1"], ["--data-dir", "--port=1"],
        ["--data-dir", ""], ["--host="], ["--testing=false"],
    ])
    func `all else is left to it`(arguments: [String]) {
        #expect(ServeOptions(arguments) == nil)
    }

    @Test(arguments: [
        ["--host", ""], ["--data-dir", ""], ["--data-dir="], ["--data-dir", "--port=9093"],
    ])
    func `a variable that is not set opens the broker to nobody and moves no data`(
        arguments: [String]
    ) {
        #expect(throws: (any Error).self) { try Root.parsed(["serve"] + arguments) }
    }

    @Test(arguments: [("json", "error"), ("JSON", "WARN"), ("Text", "Debug")])
    func `both ways mean the same, and take words in any case`(format: String, level: String) throws
    {
        let arguments = [
            "--data-dir", "/d", "--port", "1", "--host", "h", "--override", "a=b", "--log-format",
            format, "--log-level", level, "--config", "f", "--default", "c=d", "--testing",
            "--exit-on-eof",
        ]
        let command = try #require(try Root.parsed(["serve"] + arguments) as? Serve)
        #expect(command.options == ServeOptions(arguments))
    }
}
