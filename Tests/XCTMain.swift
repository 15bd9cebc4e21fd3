import Testing
import XCTest

/// The entry point of the tests, which SwiftPM finds by the name of this file.
///
/// Without it, SwiftPM would search the compiler's index for XCTest cases, and the quick build has no index. But with it,
/// `swift test` starts only XCTest unless it is told otherwise, and all our tests use Swift Testing. So a start without
/// arguments runs those. SwiftPM does not pass a filter on to that start, which must not pass for a run without failures.
@main enum TestMain {
    static func main() async {
        let arguments = CommandLine.arguments.dropFirst()
        if arguments.isEmpty || arguments.contains("swift-testing") {
            await __swiftPMEntryPoint() as Never
        }
        if arguments.contains("--dump-tests-json") { XCTMain([]) as Never }
        print("To select tests, add --enable-swift-testing --disable-xctest to `swift test`.")
        exit(64)
    }
}
