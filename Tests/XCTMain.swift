import Testing
import XCTest

/// The entry point of the tests, which SwiftPM finds by the name of this file.
///
/// Without it, SwiftPM would search the compiler's index for XCTest cases, and the quick build has no index. All our tests
/// use Swift Testing, so the list for XCTest, which `swift test` also asks for, is empty.
@main enum TestMain {
    static func main() async {
        if CommandLine.arguments.contains("swift-testing") { await __swiftPMEntryPoint() as Never }
        XCTMain([]) as Never
    }
}
