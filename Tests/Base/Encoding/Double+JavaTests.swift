import Encoding
import Testing

struct DoubleJavaTests {
    @Test(arguments: [
        (0.0, "0.0"), (1, "1.0"), (0.001, "0.001"), (0.00025, "2.5E-4"), (-1e-5, "-1.0E-5"),
        (1e7, "1.0E7"), (10_200_000.5, "1.02000005E7"),
        (1.7976931348623157e308, "1.7976931348623157E308"),
    ])
    func `a number is printed as Java prints it`(number: Double, text: String) {
        #expect(number.javaText == text)
    }
}
