namespace SelfJudge.Preferences.Probes;

/// <summary>Two hundred everyday requests, on which the relevance head is fitted. Neighbours have different topics.</summary>
internal static class BuiltInPrompts
{
    private static readonly (string[] Forms, string Topics)[] Kinds =
    [
        (["How do I {0}?", "What is the best way to {0}?", "I need to {0}. Can you help?", "give me tips to {0}"], """
            boil an egg, patch a bicycle tyre, ask for a raise, remove a wine stain, train a puppy, grow tomatoes, learn Italian,
            unclog a sink, save for a house, fall asleep faster, write a cover letter, sharpen a knife, run a marathon, tune a guitar,
            back up my phone, paint a ceiling, make pancakes, tie a necktie, calm a toddler, choose a mattress, sort a list in Python,
            pack for a winter trip, clean an oven, give a wedding speech, buy a used car, knit a scarf, treat a sunburn, brew green tea,
            build a bookshelf, quit smoking, photograph the stars, file my taxes, make new friends, roast a chicken, pitch a tent,
            prepare for an exam, get rid of ants, start a podcast, stretch my back, add two fractions, catch a trout, iron a shirt,
            plan a birthday party, park in a tight space, pick a strong password, dye my hair, sell old furniture, make lentil soup,
            serve in tennis, apologize to my sister
            """),
        (["Tell me about {0}.", "Can you explain {0} simply?", "What should I know about {0}?", "Write two sentences on {0}."], """
            black holes, the Roman Empire, inflation, photosynthesis, jazz, the Nile, vaccines, Buddhism, earthquakes, the rules of cricket,
            octopuses, the French Revolution, solar panels, Shakespeare, diabetes, prime numbers, Iceland, mortgages, the printing press,
            coral reefs, democracy, Marie Curie, the internet, sushi, hurricanes, cubism, the Olympic Games, DNA, the Silk Road, copyright,
            electric cars, Greek myths, dinosaurs, the stock market, Tokyo, vitamins, ballet, the Cold War, wolves, recycling, Beethoven,
            the Sahara, video games, insurance, the human heart, Brazilian carnival, magnets, silent films, the Incas, sign language
            """),
        (["Why {0}?", "I have always wondered: why {0}?", "why {0}"], """
            is the sky blue, do cats purr, does bread rise, do leaves fall, is the sea salty, do we dream, does iron rust, do birds migrate,
            are diamonds expensive, does ice float, do onions make us cry, did the Titanic sink, is Mars red, do we have leap years,
            do planes stay up, is sugar bad for teeth, do people yawn, does milk turn sour, were the pyramids built, do bees dance,
            is exercise healthy, do batteries wear out, does thunder follow lightning, do zebras have stripes, is Venice sinking,
            do we pay interest, does coffee keep me awake, do languages change, are flamingos pink, does hair turn grey, do stars twinkle,
            is voting secret, do camels have humps, does soap clean, are chillies hot, do ears pop, did castles have moats, do rivers bend,
            is the Mona Lisa famous, do snakes shed their skin, does popcorn pop, are there time zones, do babies cry, is glass clear,
            do bears hibernate, does traffic jam, are barns often red, do we get fevers, is chess so hard, do volcanoes erupt
            """),
        (["My {0}. What should I do?", "Any advice? My {0}.", "My {0}, and I am not sure what to try next."], """
            laptop will not start, neighbour plays loud music, knee hurts, basil is wilting, flight was cancelled, son hates reading,
            roof leaks, cake is always dry, boss ignores my emails, car makes a grinding noise, wallet was stolen, rabbit stopped eating,
            rent went up, wifi is slow, friend owes me money, shoes give me blisters, essay is too long, lawn has brown patches,
            passport has expired, rice sticks to the pot, grandmother feels lonely, printer jams, skin is very dry, team keeps losing,
            fridge smells, parcel never came, voice shakes on stage, door squeaks, novel has no ending, heating bill doubled,
            daughter wants a horse, photos are blurry, jeans shrank, shop has few customers, aquarium is cloudy, tooth is chipped,
            flatmate never cleans, spreadsheet shows errors, commute takes hours, piano sounds flat, cellar is damp, eyes get tired,
            anniversary is tomorrow, card was declined, sauce is too salty, closet is overflowing, job bores me, ring is stuck,
            guests are vegan, watch runs late
            """),
    ];

    public static IReadOnlyList<string> All { get; } =
    [
        .. Kinds.SelectMany(kind => kind.Topics.Split(',', StringSplitOptions.TrimEntries)
                .Select((topic, i) => (Place: i, Text: kind.Forms[i % kind.Forms.Length].Replace("{0}", topic, StringComparison.Ordinal))))
            .OrderBy(prompt => prompt.Place / 2).Select(prompt => prompt.Text),
    ];
}
