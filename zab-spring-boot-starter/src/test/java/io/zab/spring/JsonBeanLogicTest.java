package io.zab.spring;

import static io.zab.spring.StoredJsonTest.bootsMapper;
import static io.zab.spring.StoredJsonTest.read;
import static io.zab.spring.StoredJsonTest.write;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.io.IOException;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.json.JsonMapper;

/** Reads classes whose constructors, setters and getters compute something, which the codec must not disturb. */
class JsonBeanLogicTest {
    private static final JsonMapper DEFAULT = bootsMapper();

    @SuppressWarnings("unchecked")
    private static <T> T sendAndReceive(T value) throws IOException {
        return (T) read(DEFAULT, write(DEFAULT, value, value.getClass()), value.getClass());
    }

    public static final class Endpoint {
        public String host;
        public Integer port;

        public Endpoint() {}

        public Endpoint(String host, Integer port) {
            this.host = host;
            this.port = port == null ? 443 : port;
        }
    }

    @Test
    void constructorSuppliesItsDefault() throws IOException {
        assertThat(read(DEFAULT, "{\"host\":\"h\"}", Endpoint.class).port).isEqualTo(443);
    }

    public static final class Rectangle {
        public int width;
        public int height;
        private transient int area;

        public Rectangle() {}

        public Rectangle(int width, int height) {
            this.width = width;
            this.height = height;
            this.area = width * height;
        }
    }

    @Test
    void constructorDerivesItsField() throws IOException {
        assertThat(sendAndReceive(new Rectangle(2, 3)).area).isEqualTo(6);
    }

    public static final class Stay {
        public LocalDate start;
        private LocalDate end;
        private int changes;

        public Stay() {}

        public Stay(LocalDate start, LocalDate end) {
            this.start = start;
            this.end = end;
        }

        public LocalDate getEnd() {
            return end;
        }

        public void setEnd(LocalDate end) {
            if (end.isBefore(start)) {
                throw new IllegalArgumentException("The stay ends before it starts");
            }
            this.end = end;
            changes++;
        }
    }

    @Test
    void setterIsNotCalledForAParameterOfTheConstructor() throws IOException {
        Stay stay = sendAndReceive(new Stay(LocalDate.of(2030, 1, 1), LocalDate.of(2030, 2, 1)));

        assertThat(stay.end).isEqualTo("2030-02-01");
        assertThat(stay.changes).isZero();
    }

    static final class User {
        private final List<Supplier<String>> granted = new ArrayList<>();

        public String getRole() {
            return granted.getFirst().get();
        }

        public void setRole(String role) {
            granted.add(() -> role);
        }

        public List<Supplier<String>> getAuthorities() {
            return Collections.unmodifiableList(granted);
        }
    }

    @Test
    void collectionThatASetterFillsNeedNotBeReadable() throws IOException {
        User user = new User();
        user.setRole("admin");

        assertThat(sendAndReceive(user).getAuthorities()).map(Supplier::get).containsExactly("admin");
    }

    static final class Totals {
        private final List<Integer> history = new ArrayList<>();

        public void setAmount(int amount) {
            history.add(amount);
        }

        public List<Integer> getAllAmounts() {
            return history;
        }
    }

    @Test
    void collectionThatASetterFillsIsLeftToItInEitherOrder() throws IOException {
        for (String json : List.of("{\"allAmounts\":[4],\"amount\":5}", "{\"amount\":5,\"allAmounts\":[4]}")) {
            assertThat(read(DEFAULT, json, Totals.class).history).containsExactly(5);
        }
    }

    static final class Post {
        public String text = "";
        private transient List<String> cache;

        public List<String> getTags() {
            if (cache == null) {
                cache = Stream.of(text.split(" "))
                        .filter(word -> word.startsWith("#"))
                        .toList();
            }
            return cache;
        }
    }

    @Test
    void cachingGetterIsNotCalled() throws IOException {
        Post post = read(DEFAULT, "{\"tags\":[\"#b\"],\"text\":\"a #b\"}", Post.class);

        assertThat(post.cache).isNull();
        assertThat(post.getTags()).containsExactly("#b");
    }

    static final class Shared {
        private static final List<String> CURRENCIES = new ArrayList<>(List.of("EUR", "USD"));
        private static final List<Integer> RATES = new ArrayList<>();
        private final List<Integer> known = RATES;

        public List<String> getCurrencies() {
            return CURRENCIES;
        }

        public List<Integer> getRates() {
            return known;
        }
    }

    @Test
    void messageDoesNotChangeACollectionThatInstancesShare() throws IOException {
        Shared shared = read(DEFAULT, "{\"currencies\":[\"EUR\"],\"rates\":[7]}", Shared.class);

        assertThat(shared.getCurrencies()).containsExactly("EUR", "USD");
        assertThat(shared.getRates()).isEmpty();
    }

    record Card(String number) {}

    static final class Wallet {
        public List<Card> cards = new ArrayList<>();

        public List<?> getItems() {
            return cards;
        }
    }

    @Test
    void getterWithAWiderTypeDoesNotReplaceAnotherProperty() throws IOException {
        Wallet wallet = new Wallet();
        wallet.cards.add(new Card("1"));

        assertThat(sendAndReceive(wallet).cards).isEqualTo(wallet.cards);
    }

    static final class Payment {
        @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.EXTERNAL_PROPERTY, property = "type")
        @JsonSubTypes(@JsonSubTypes.Type(value = Card.class, name = "card"))
        public Object method = new Card("default");

        public String getType() {
            return "card";
        }
    }

    @Test
    void typeIdMayShareItsNameWithAGetter() throws IOException {
        Payment payment = new Payment();
        payment.method = new Card("1");

        assertThat(sendAndReceive(payment).method).isEqualTo(payment.method);
    }

    record Renamed(
            @JsonAlias("name") String fullName,
            @JsonAlias("tags") List<String> labels,
            int age) {
        public String getName() {
            return fullName;
        }

        public List<String> getTags() {
            return labels;
        }
    }

    @Test
    void aliasMayShareItsNameWithAGetter() throws IOException {
        assertThat(read(DEFAULT, "{\"name\":\"ann\",\"tags\":[\"a\"],\"age\":3}", Renamed.class))
                .isEqualTo(new Renamed("ann", List.of("a"), 3));
        assertThat(read(DEFAULT, "{\"name\":\"ann\"}", Renamed.class)).isEqualTo(new Renamed("ann", null, 0));
    }

    static final class Claim {
        public String title;
        private boolean sued;

        public boolean issued() {
            return true;
        }
    }

    @Test
    void methodThatOnlyBeginsLikeAGetterIsNoProperty() throws IOException {
        assertThat(sendAndReceive(new Claim()).sued).isFalse();
    }

    static final class Invoice {
        private final List<String> positions = new ArrayList<>();
        private List<String> remarks;

        public List<String> getLines() {
            return positions;
        }

        public List<String> getNotes() {
            if (remarks == null) {
                remarks = new ArrayList<>();
            }
            return remarks;
        }
    }

    record Checked(Invoice invoice) {
        Checked {
            assertThat(invoice.getLines()).isNotEmpty();
        }
    }

    static final class Flat {
        @JsonUnwrapped
        public Invoice invoice;
    }

    @Test
    void ownCollectionIsFilledBeforeTheEnclosingObjectGetsIt() throws IOException {
        String json = "{\"lines\":[\"lamp\"],\"notes\":[\"fragile\"]}";

        for (Invoice invoice : List.of(
                read(DEFAULT, "{\"invoice\":" + json + "}", Checked.class).invoice(),
                read(DEFAULT, json, Flat.class).invoice)) {
            assertThat(invoice.getLines()).containsExactly("lamp");
            assertThat(invoice.getNotes()).containsExactly("fragile");
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    public static final class Folder {
        public final String name;
        private final List<Folder> children = new ArrayList<>();

        @JsonCreator
        public Folder(String name) {
            this.name = name;
        }

        public List<Folder> getEntries() {
            return children;
        }
    }

    @Test
    void ownCollectionIsFilledAtEachLevelAfterAConstructorWithParameters() throws IOException {
        Folder root = new Folder("a");
        root.children.add(new Folder("b"));
        root.children.getFirst().children.add(new Folder("c"));

        assertThat(sendAndReceive(root)).usingRecursiveComparison().isEqualTo(root);
    }

    static final class Facade {
        private final Wallet wallet = new Wallet();

        public List<Card> getCards() {
            return wallet.cards;
        }
    }

    @Test
    void mapperThatUsesGettersAsSettersFillsAnyCollection() throws IOException {
        JsonMapper mapper =
                DEFAULT.rebuild().enable(MapperFeature.USE_GETTERS_AS_SETTERS).build();

        assertThat(read(mapper, "{\"cards\":[{\"number\":\"1\"}]}", Facade.class)
                        .getCards())
                .containsExactly(new Card("1"));
    }
}
