/// Like `assert`, but it also checks in the optimized build of `make test`.
@inlinable package func assertInTests(
    _ condition: @autoclosure () -> Bool, _ message: @autoclosure () -> String,
    file: StaticString = #fileID, line: UInt = #line
) {
    #if DEBUG || TESTABLE
    if !condition() { fatalError(message(), file: file, line: line) }
    #endif
}
